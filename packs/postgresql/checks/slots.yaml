summary: WAL retained by replication slots
if_group: postgresql
if: "{{collector.postgresql.slot_retained_bytes}} >= 0"
interval: 60s
for_each: "{{collector.postgresql.slots}}"
variables:
  shown: "'%.1f GB' % ({{item.retained_bytes}} / 1000000000)"
warning_if: "{{item.retained_bytes}} >= {{parameters.slot_retained_warning}}"
ok_output: "the PostgreSQL slot {{item.name}} retains {{variables.shown}}"
warning_output: "the PostgreSQL slot {{item.name}} retains {{variables.shown}}, which can fill the disk: reconnect its replica or drop the slot (pg_replication_slots)"
for: 5m
