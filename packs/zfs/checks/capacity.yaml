summary: ZFS pool usage
if_group: zfs
if: "{{collector.zfs.fullest}} != ''"
interval: 60s
variables:
  used: "max({{collector.zfs.pools.*.used_percent}})"
critical_if: "{{variables.used}} >= {{parameters.capacity_critical}}"
warning_if: "{{variables.used}} >= {{parameters.capacity_warning}}"
ok_output: "{{collector.zfs.fullest}} is {{variables.used}} % full"
warning_output: "{{collector.zfs.fullest}} is {{variables.used}} % full (threshold {{parameters.capacity_warning}} %)"
critical_output: "{{collector.zfs.fullest}} is {{variables.used}} % full (threshold {{parameters.capacity_critical}} %)"
