summary: CPU usage
if: "system_get_os() == 'linux'"
interval: 30s
variables:
  used: "100 - {{collector.cpustats.cpu_all.%idle}}"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.cpu_critical}}"
warning_if: "{{variables.used}} >= {{parameters.cpu_warning}}"
ok_output: "CPU usage is {{variables.shown}} %"
warning_output: "CPU usage is {{variables.shown}} % (threshold {{parameters.cpu_warning}} %)"
critical_output: "CPU usage is {{variables.shown}} % (threshold {{parameters.cpu_critical}} %)"
# A build or backup can legitimately use all CPUs for a while.
for: 5m
traits:
  names_subject: true
