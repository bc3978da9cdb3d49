summary: MariaDB or MySQL primary that became read-only
if_group: mysql
if: "not is_missing({{collector.mysql.read_only}})"
interval: 30s
for_each: [read_only]
variables:
  is_replica: "not is_missing({{collector.mysql.replica_running}})"
  role: "'is a replica, so read_only may be on' if {{variables.is_replica}} else 'has read_only off'"
# A server that has never been writable is read-only on purpose.
skip_if: "{{collector.mysql.read_only}} and not {{item.remembered}}"
remember_if: "not {{collector.mysql.read_only}}"
critical_if: "{{item.remembered}} and {{collector.mysql.read_only}} and not {{variables.is_replica}}"
ok_output: "{{collector.mysql.product}} {{variables.role}}"
critical_output: "{{collector.mysql.product}} does not accept writes: read_only is on, and it is not a replica"
# A switchover must not alert.
for: 1m
explained_by:
  - { check: mysql.replication }
