summary: Disk usage of the fullest file system
if: "system_get_os() == 'linux'"
interval: 60s
variables:
  fullest: "max({{collector.diskusage.*.pct_used}})"
  shown: "'%.1f' % {{variables.fullest}}"
critical_if: "{{variables.fullest}} >= {{parameters.disk_critical}}"
warning_if: "{{variables.fullest}} >= {{parameters.disk_warning}}"
recover_if: "{{variables.fullest}} < {{parameters.disk_warning}} - 1"
ok_output: "the fullest file system is {{variables.shown}} % full"
warning_output: "a file system is {{variables.shown}} % full (threshold {{parameters.disk_warning}} %)"
critical_output: "a file system is {{variables.shown}} % full (threshold {{parameters.disk_critical}} %)"
attempts: 2
