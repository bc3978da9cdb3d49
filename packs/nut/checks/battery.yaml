summary: UPS battery replacement
if_group: nut
if: "{{collector.nut.count}} >= 0"
interval: 60s
for_each: "{{collector.nut.units}}"
skip_if: "{{item.problem}} != ''"
warning_if: "'RB' in {{item.flags}}"
ok_output: "UPS {{item.name}} does not ask for a new battery"
warning_output: "UPS {{item.name}} needs a new battery"
