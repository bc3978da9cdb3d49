summary: MongoDB availability
if_group: mongodb
interval: 30s
critical_if: "{{collector.mongodb.available}} == 0"
ok_output: "MongoDB {{collector.mongodb.version}} is responding"
critical_output: "MongoDB is not responding: {{collector.mongodb.problem}}"
attempts: 2
