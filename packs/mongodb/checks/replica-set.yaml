summary: MongoDB replica set status
if_group: mongodb
if: "len({{collector.mongodb.replica_failures}}) >= 0"
interval: 30s
for_each: "{{collector.mongodb.replica_members}}"
warning_if: "{{item.state}} == 'warning'"
critical_if: "{{item.state}} == 'critical'"
ok_output: "MongoDB {{item.name}}: {{item.text}}"
critical_output: "MongoDB {{item.name}}: {{item.text}}"
warning_output: "MongoDB {{item.name}}: {{item.text}}"
# Allow time for an election.
for: 1m
