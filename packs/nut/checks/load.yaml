summary: UPS load
if_group: nut
if: "{{collector.nut.count}} >= 0"
interval: 10s
for_each: "{{collector.nut.units}}"
skip_if: "{{item.problem}} != ''"
variables:
  shown: "'' if is_missing({{item.load_percent}}) else ' at %d %% load' % {{item.load_percent}}"
critical_if: "'OVER' in {{item.flags}}"
warning_if: "not is_missing({{item.load_percent}}) and {{item.load_percent}} >= {{parameters.load_warning}}"
ok_output: "UPS {{item.name}} is not overloaded{{variables.shown}}"
warning_output: "UPS {{item.name}} is nearly overloaded{{variables.shown}} (threshold {{parameters.load_warning}} %)"
critical_output: "UPS {{item.name}} is overloaded{{variables.shown}}"
attempts: 2
