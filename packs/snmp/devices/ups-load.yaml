summary: Load of each output of a UPS, from UPS-MIB
columns:
  load: 1.3.6.1.2.1.33.1.4.4.1.5
name: "'UPS output ' + {{item.index}}"
variables:
  load: "float({{item.load}})"
  is_plausible: "0 <= {{variables.load}} <= 200"
metrics:
  ups_load_percent:
    value: "{{variables.load}} if {{variables.is_plausible}} else None"
    unit: percent
    title: UPS load
warning_if: "{{variables.is_plausible}} and {{variables.load}} >= {{parameters.ups_load_warning}}"
unknown_if: "not {{variables.is_plausible}}"
ok_output: UPS output {{item.index}} is at {{item.load}} % load
warning_output: UPS output {{item.index}} is at {{item.load}} % load (threshold {{parameters.ups_load_warning}} %)
unknown_output: UPS output {{item.index}} reports an implausible load of {{item.load}} %
attempts: 2
