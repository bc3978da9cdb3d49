summary: Software RAID arrays
if: "{{collector.mdraid.count}} > 0"
interval: 60s
variables:
  degraded: "string_join({{collector.mdraid.degraded}}, ', ')"
  failed: "string_join({{collector.mdraid.failed}}, ', ')"
critical_if: "len({{collector.mdraid.degraded}}) > 0"
warning_if: "len({{collector.mdraid.failed}}) > 0"
ok_output: "no array is degraded"
warning_output: "failed disks: {{variables.failed}}"
critical_output: "{{variables.degraded}}; see mdadm --detail"
