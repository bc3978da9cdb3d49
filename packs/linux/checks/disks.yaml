summary: Disk usage of each file system
if: "system_get_os() == 'linux'"
interval: 30s
for_each: "{{collector.diskusage}}"
variables:
  used: "{{item.pct_used}}"
  shown: "'%g' % {{variables.used}}"
skip_if: "is_missing({{variables.used}})"
critical_if: "{{variables.used}} >= {{parameters.disk_critical}}"
warning_if: "{{variables.used}} >= {{parameters.disk_warning}}"
recover_if: "{{variables.used}} < {{parameters.disk_warning}} - 1"
ok_output: "{{item.name}} is {{variables.shown}} % full"
warning_output: "{{item.name}} is {{variables.shown}} % full (threshold {{parameters.disk_warning}} %)"
critical_output: "{{item.name}} is {{variables.shown}} % full (threshold {{parameters.disk_critical}} %)"
attempts: 2
traits:
  names_subject: true
