summary: ZFS pool health
if: "len({{parameters.required_pools}}) > 0 or {{collector.zfs.count}} >= 0"
interval: 60s
for_each: "{{collector.zfs.findings}}"
critical_if: "{{item.state}} == 'critical'"
warning_if: "{{item.state}} == 'warning'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}; see zpool status -v"
critical_output: "{{item.text}}; see zpool status -v"
when_missing: critical
remember_if: "{{item.initial}} or {{item.seen_seconds}} >= 3600"
missing_output: "pool {{item.name}} is not imported"
forget_if: "not file_exists('/sbin/zpool')"
