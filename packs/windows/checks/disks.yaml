summary: Disk usage of each drive
if: "system_get_os() == 'windows'"
interval: 30s
for_each: "{{collector.diskusage}}"
variables:
  used: "{{item.pct_used}}"
  shown: "'%g' % {{variables.used}}"
unknown_if: "is_missing({{variables.used}})"
unknown_output: "cannot read the size of {{item.name}}"
critical_if: "{{variables.used}} >= {{parameters.disk_critical}}"
warning_if: "{{variables.used}} >= {{parameters.disk_warning}}"
recover_if: "{{variables.used}} < {{parameters.disk_warning}} - 1"
ok_output: "{{item.name}} is {{variables.shown}} % full"
warning_output: "{{item.name}} is {{variables.shown}} % full (threshold {{parameters.disk_warning}} %)"
critical_output: "{{item.name}} is {{variables.shown}} % full (threshold {{parameters.disk_critical}} %)"
attempts: 2
when_missing: keep
