summary: File systems that should be mounted
if: "len({{collector.disk_health.mounted}}) >= 0"
interval: 30s
for_each: "{{collector.disk_health.mounted}}"
skip_if: "{{item.unreachable}} and not {{item.remembered}}"
critical_if: "{{item.unreachable}}"
ok_output: "{{item.name}} is mounted"
critical_output: "{{item.name}} is not responding"
when_missing: critical
remember_if: "{{item.configured}} or {{item.initial}} or {{item.seen_seconds}} >= 60 * {{parameters.mount_learn_minutes}}"
# Its mount unit was disabled or removed.
forget_if: "not is_missing({{item.unit_link}}) and not file_exists({{item.unit_link}})"
missing_output: "{{item.name}} is not mounted"
attempts: 2
