summary: IPMI hardware sensors
if_group: ipmi
interval: 60s
for_each: "{{collector.ipmi.findings}}"
# An empty socket or bay is a fault only if it was occupied before.
skip_if: "{{item.state}} == 'skipped' and not {{item.remembered}}"
critical_if: "{{item.state}} == 'critical' or ({{item.state}} == 'skipped' and {{item.remembered}})"
warning_if: "{{item.state}} == 'warning'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
critical_output: "{{item.text}}"
when_missing: keep
forget_if: "{{item.name}} in {{parameters.sensors_ignored}}"
