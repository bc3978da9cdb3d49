summary: Software RAID arrays
if: "{{collector.mdraid.count}} > 0"
interval: 60s
for_each: "{{collector.mdraid.findings}}"
critical_if: "{{item.state}} == 'critical'"
warning_if: "{{item.state}} == 'warning'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}; see mdadm --detail"
critical_output: "{{item.text}}; see mdadm --detail"
when_missing: critical
remember_if: "{{item.initial}} or {{item.seen_seconds}} >= 3600"
missing_output: "array {{item.name}} is missing"
