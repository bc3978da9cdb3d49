summary: Replication status and lag
if_group: mysql
if: "{{collector.mysql.replica_running}} >= 0"
interval: 30s
variables:
  lag: "{{collector.mysql.seconds_behind_master}}"
critical_if: "{{collector.mysql.replica_running}} == 0 or {{variables.lag}} >= {{parameters.replica_lag_critical}}"
warning_if: "{{variables.lag}} >= {{parameters.replica_lag_warning}}"
ok_output: "{{variables.lag}} s behind"
warning_output: "{{variables.lag}} s behind (threshold {{parameters.replica_lag_warning}} s)"
critical_output: "replication is stopped or lagging: {{collector.mysql.replica_problem || 'no error reported'}}"
# Allow a minute for the primary to restart.
for: 1m
unknown_if_missing: false
