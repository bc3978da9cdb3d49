summary: MongoDB replication lag
if_group: mongodb
if: "{{collector.mongodb.replica_lag}} >= 0"
interval: 30s
critical_if: "{{collector.mongodb.replica_lag}} >= {{parameters.replica_lag_critical}}"
warning_if: "{{collector.mongodb.replica_lag}} >= {{parameters.replica_lag_warning}}"
ok_output: "the MongoDB replica is {{collector.mongodb.replica_lag}} s behind"
warning_output: "the MongoDB replica is {{collector.mongodb.replica_lag}} s behind (threshold {{parameters.replica_lag_warning}} s)"
critical_output: "the MongoDB replica is {{collector.mongodb.replica_lag}} s behind (threshold {{parameters.replica_lag_critical}} s)"
for: 1m
traits:
  names_subject: true
