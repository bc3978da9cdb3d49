summary: Load of each output of a UPS, from UPS-MIB
columns:
  load: 1.3.6.1.2.1.33.1.4.4.1.5
name: "'UPS output ' + {{item.index}}"
metrics:
  ups_load_percent: { value: "{{item.load}}", unit: percent, title: UPS load }
warning_if: "{{item.load}} >= {{parameters.ups_load_warning}}"
ok_output: UPS output {{item.index}} is at {{item.load}} % load
warning_output: UPS output {{item.index}} is at {{item.load}} % load (threshold {{parameters.ups_load_warning}} %)
attempts: 2
