summary: IPMI hardware sensors
if_group: ipmi
interval: 60s
for_each: "{{collector.ipmi.findings}}"
critical_if: "{{item.state}} == 'critical'"
warning_if: "{{item.state}} == 'warning'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
critical_output: "{{item.text}}"
when_missing: keep
forget_if: "{{item.name}} in {{parameters.sensors_ignored}}"
