summary: ZFS pool health
if_group: zfs
interval: 60s
variables:
  problems: "string_join({{collector.zfs.failures}} + {{collector.zfs.warnings}}, '; ')"
critical_if: "len({{collector.zfs.failures}}) > 0"
warning_if: "len({{collector.zfs.warnings}}) > 0"
ok_output: "pools online: {{collector.zfs.count}}"
warning_output: "{{variables.problems}}; see zpool status"
critical_output: "{{variables.problems}}; see zpool status -v"
