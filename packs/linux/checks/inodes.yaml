summary: Inode usage
if: "max({{collector.diskusage.*.files_pct_used}}) >= 0"
interval: 60s
variables:
  used: "max({{collector.diskusage.*.files_pct_used}})"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.inodes_critical}}"
warning_if: "{{variables.used}} >= {{parameters.inodes_warning}}"
recover_if: "{{variables.used}} < {{parameters.inodes_warning}} - 1"
ok_output: "{{variables.shown}} % of inodes are used on the fullest file system"
warning_output: "{{variables.shown}} % of inodes are used on the fullest file system (threshold {{parameters.inodes_warning}} %); see df -i"
critical_output: "{{variables.shown}} % of inodes are used on the fullest file system (threshold {{parameters.inodes_critical}} %); see df -i"
attempts: 2
