summary: Replication channels and Galera membership that have disappeared
if_group: mysql
if: "len({{collector.mysql.replication_sources}}) >= 0"
interval: 30s
for_each: "{{collector.mysql.replication_sources}}"
# Only the absence of a source is a problem.
warning_if: "False"
ok_output: "MySQL is configured for {{item.text}}"
when_missing: warning
missing_output: "MySQL is no longer configured for {{item.text}}, so its data goes stale. If that is intended, select Forget"
remember_if: "{{item.is_running}} or {{item.initial}}"
# Another source has replaced it, or the server was promoted.
forget_if: >-
  len({{collector.mysql.replication_sources}}) >= {{item.count}}
  or ({{item.read_only}} and not {{collector.mysql.read_only}})
  or (not is_missing({{collector.mysql.slaves_connected}}) and {{collector.mysql.slaves_connected}} > {{item.own_replicas}})
# A switchover must not alert.
for: 2m
traits:
  names_subject: true
  gates_changes: false
explained_by:
  - { check: mysql.replication, same_item: true }
  - { check: mysql.writes }
