summary: UPS communication
if_group: nut
if: "{{collector.nut.count}} >= 0"
interval: 10s
for_each: "{{collector.nut.units}}"
critical_if: "{{item.problem}} != ''"
ok_output: "UPS {{item.name}} reports current data"
critical_output: "UPS {{item.name}} is not monitored: {{item.problem}}; check its cable and its NUT driver"
# A driver restart must not alert.
attempts: 3
