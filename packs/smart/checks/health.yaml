summary: SMART disk health
if: "{{collector.smart.count}} > 0"
interval: 60s
for_each: "{{collector.smart.findings}}"
critical_if: "{{item.state}} == 'critical'"
warning_if: "{{item.state}} == 'warning'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
critical_output: "{{item.text}}"
when_missing: critical
remember_if: "{{item.fixed}}"
missing_output: "disk {{item.name}} (last seen as {{item.device}}) is missing or unreadable"
forget_if: "{{item.device}} in {{parameters.disks_ignored}} or '/dev/' + {{item.device}} in {{parameters.disks_ignored}} or not file_exists('/usr/sbin/smartctl')"
