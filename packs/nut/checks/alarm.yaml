summary: UPS alarms
if_group: nut
if: "{{collector.nut.count}} >= 0"
interval: 10s
for_each: "{{collector.nut.units}}"
skip_if: "{{item.problem}} != ''"
warning_if: "{{item.alarm}} != ''"
ok_output: "UPS {{item.name}} reports no fault"
warning_output: "UPS {{item.name}} reports an alarm: {{item.alarm}}"
attempts: 2
