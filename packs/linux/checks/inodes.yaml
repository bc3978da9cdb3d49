summary: Inode usage
if: "max({{collector.diskusage.*.files_pct_used}}) >= 0"
interval: 30s
for_each: "{{collector.diskusage}}"
variables:
  used: "{{item.files_pct_used}}"
  shown: "'%g' % {{variables.used}}"
skip_if: "is_missing({{variables.used}})"
critical_if: "{{variables.used}} >= {{parameters.inodes_critical}}"
warning_if: "{{variables.used}} >= {{parameters.inodes_warning}}"
recover_if: "{{variables.used}} < {{parameters.inodes_warning}} - 1"
ok_output: "{{item.name}} uses {{variables.shown}} % of its inodes"
warning_output: "{{item.name}} uses {{variables.shown}} % of its inodes (threshold {{parameters.inodes_warning}} %)"
critical_output: "{{item.name}} uses {{variables.shown}} % of its inodes (threshold {{parameters.inodes_critical}} %)"
attempts: 2
