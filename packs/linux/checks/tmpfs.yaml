summary: Space and inodes of file systems in memory
if: "len({{collector.disk_health.tmpfs}}) >= 0"
interval: 30s
for_each: "{{collector.disk_health.tmpfs}}"
variables:
  used: "max([{{item.pct_used}}, {{item.files_pct_used}}])"
  usage: >-
    'uses %d %% of its inodes' % {{item.files_pct_used}}
    if {{item.files_pct_used}} > {{item.pct_used}} else 'is %d %% full' % {{item.pct_used}}
# A database may size its tmpfs to fit, so one that has always been nearly full is not listed.
skip_if: >-
  is_missing({{item.pct_used}})
  or (not {{item.remembered}} and {{item.name}}[:4] != '/run'
  and {{parameters.tmpfs_warning}} <= {{variables.used}} < 100)
remember_if: "True"
critical_if: "{{variables.used}} >= {{parameters.tmpfs_critical}}"
warning_if: "{{variables.used}} >= {{parameters.tmpfs_warning}}"
recover_if: "{{variables.used}} < {{parameters.tmpfs_warning}} - 1"
ok_output: "{{item.name}} {{variables.usage}}"
warning_output: "{{item.name}} {{variables.usage}} (threshold {{parameters.tmpfs_warning}} %)"
critical_output: "{{item.name}} {{variables.usage}} (threshold {{parameters.tmpfs_critical}} %)"
attempts: 2
