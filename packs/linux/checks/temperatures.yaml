summary: CPU, disk and mainboard temperatures
if: "len({{collector.temperatures.sensors}}) > 0"
interval: 30s
for_each: "{{collector.temperatures.sensors}}"
variables:
  celsius: "{{item.celsius}}"
  shown: "'%.0f' % {{variables.celsius}}"
  # Some drivers report a limit of 0 when none is set.
  limit: "{{item.critical_celsius}} if {{item.critical_celsius||0}} >= 50 else {{parameters.temperature_critical}}"
# Unconnected inputs have a constant high reading, so a sensor without a limit must be cool once.
skip_if: "{{item.critical_celsius||0}} < 50 and {{variables.celsius}} >= 100 and not {{item.remembered}}"
critical_if: "{{variables.celsius}} >= {{variables.limit}}"
warning_if: "{{variables.celsius}} >= {{variables.limit}} - {{parameters.temperature_margin}}"
recover_if: "{{variables.celsius}} < {{variables.limit}} - {{parameters.temperature_margin}} - 3"
ok_output: "sensor {{item.name}} is at {{variables.shown}} °C"
warning_output: "sensor {{item.name}} is at {{variables.shown}} °C, near its limit of {{variables.limit}} °C"
critical_output: "sensor {{item.name}} is at {{variables.shown}} °C, and its limit is {{variables.limit}} °C"
when_missing: keep
for: 2m
