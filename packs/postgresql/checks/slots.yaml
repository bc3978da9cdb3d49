summary: WAL retained by replication slots
if_group: postgresql
if: "{{collector.postgresql.slot_retained_bytes}} >= 0"
interval: 60s
variables:
  shown: "'%.1f GB' % ({{collector.postgresql.slot_retained_bytes}} / 1000000000)"
warning_if: "{{collector.postgresql.slot_retained_bytes}} >= {{parameters.slot_retained_warning}}"
ok_output: "{{variables.shown}} retained by replication slots"
warning_output: "{{variables.shown}} retained by a replication slot, which can fill the disk: reconnect its replica or drop the slot (pg_replication_slots)"
for: 5m
