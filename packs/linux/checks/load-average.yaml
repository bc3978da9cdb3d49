summary: Load average per CPU
if: "system_get_os() == 'linux'"
interval: 30s
variables:
  each: "{{collector.loadaverage.load5}} / {{collector.system.cpu_count}}"
  shown: "'%.2f' % {{variables.each}}"
critical_if: "{{variables.each}} >= {{parameters.load_critical}}"
warning_if: "{{variables.each}} >= {{parameters.load_warning}}"
ok_output: "5-minute load is {{variables.shown}} per CPU"
warning_output: "5-minute load is {{variables.shown}} per CPU (threshold {{parameters.load_warning}})"
critical_output: "5-minute load is {{variables.shown}} per CPU (threshold {{parameters.load_critical}})"
for: 5m
traits:
  names_subject: true
