summary: Replica set member that has become a standalone server
if_group: mongodb
if: "len({{collector.mongodb.replication_sources}}) >= 0"
interval: 30s
for_each: "{{collector.mongodb.replication_sources}}"
# Only the absence of the replica set is a problem.
warning_if: "False"
ok_output: "MongoDB is a member of {{item.text}}"
when_missing: warning
missing_output: "MongoDB is no longer a member of {{item.text}}, so its data goes stale. If that is intended, select Forget"
remember_if: "{{item.is_running}}"
for: 2m
traits:
  names_subject: true
  gates_changes: false
