summary: MongoDB replica set status
if_group: mongodb
if: "len({{collector.mongodb.replica_failures}}) >= 0"
interval: 30s
variables:
  problems: "string_join({{collector.mongodb.replica_failures}} + {{collector.mongodb.replica_warnings}}, '; ')"
critical_if: "len({{collector.mongodb.replica_failures}}) > 0"
warning_if: "len({{collector.mongodb.replica_warnings}}) > 0"
ok_output: "this member is {{collector.mongodb.replica_state}} and all members are healthy"
warning_output: "{{variables.problems}}"
critical_output: "{{variables.problems}}"
# Allow time for an election.
for: 1m
