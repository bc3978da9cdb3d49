summary: ZFS pool usage
if_group: zfs
if: "{{collector.zfs.fullest}} != ''"
interval: 60s
for_each: "{{collector.zfs.pools}}"
variables:
  used: "{{item.used_percent}}"
critical_if: "{{variables.used}} >= {{parameters.capacity_critical}}"
warning_if: "{{variables.used}} >= {{parameters.capacity_warning}}"
ok_output: "pool {{item.name}} is {{variables.used}} % full"
warning_output: "pool {{item.name}} is {{variables.used}} % full (threshold {{parameters.capacity_warning}} %)"
critical_output: "pool {{item.name}} is {{variables.used}} % full (threshold {{parameters.capacity_critical}} %)"
