summary: CPU usage
if: "system_get_os() == 'windows'"
interval: 30s
variables:
  used: "100 - {{collector.cpustats.cpu_all.%idle}}"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.cpu_critical}}"
warning_if: "{{variables.used}} >= {{parameters.cpu_warning}}"
ok_output: "CPU usage is {{variables.shown}} %"
warning_output: "CPU usage is {{variables.shown}} % (threshold {{parameters.cpu_warning}} %)"
critical_output: "CPU usage is {{variables.shown}} % (threshold {{parameters.cpu_critical}} %)"
for: 5m
traits:
  names_subject: true
