summary: Failed systemd units
if: "{{collector.hypervisor.container}} == 'none' and {{collector.systemd_units.running}} >= 0"
interval: 60s
variables:
  names: "string_join({{collector.systemd_units.failed_units}}, ', ')"
warning_if: "len({{collector.systemd_units.failed_units}}) > 0"
ok_output: "no failed units"
warning_output: "failed: {{variables.names}}; see systemctl --failed"
attempts: 2
