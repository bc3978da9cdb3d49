summary: Disk usage of the fullest drive
if: "system_get_os() == 'windows'"
interval: 30s
variables:
  used: "max({{collector.diskusage.*.pct_used}})"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.disk_critical}}"
warning_if: "{{variables.used}} >= {{parameters.disk_warning}}"
ok_output: "usage of the fullest drive is {{variables.shown}} %"
warning_output: "usage of the fullest drive is {{variables.shown}} % (threshold {{parameters.disk_warning}} %)"
critical_output: "usage of the fullest drive is {{variables.shown}} % (threshold {{parameters.disk_critical}} %)"
attempts: 2
