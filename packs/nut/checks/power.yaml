summary: UPS power source and remaining battery
if_group: nut
if: "{{collector.nut.count}} >= 0"
interval: 10s
for_each: "{{collector.nut.units}}"
skip_if: "{{item.problem}} != ''"
critical_if: "{{item.power_state}} == 'critical'"
warning_if: "{{item.power_state}} == 'warning'"
recover_if: "not {{item.is_unconfirmed}}"
ok_output: "UPS {{item.name}} {{item.power}}"
warning_output: "UPS {{item.name}} {{item.power}}"
critical_output: "UPS {{item.name}} {{item.power}}"
# A battery may last only minutes.
attempts: 1
