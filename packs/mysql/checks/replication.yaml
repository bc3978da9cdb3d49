summary: Replication status and lag
if_group: mysql
# The problem of a channel stays open while replication-sources misses that channel.
if: "{{collector.mysql.replica_running}} >= 0 or len({{collector.mysql.replication_sources}}) >= 0"
interval: 30s
for_each: "[] if is_missing({{collector.mysql.replica_running}}) else {{collector.mysql.channels}}"
variables:
  status: >-
    'is not replicating: %s' % {{item.problem}} if {{item.running}} == 0
    else 'is %s s behind (threshold %s s)' % ({{item.lag_seconds}}, {{parameters.replica_lag_critical}})
critical_if: "{{item.running}} == 0 or {{item.lag_seconds}} >= {{parameters.replica_lag_critical}}"
warning_if: "{{item.lag_seconds}} >= {{parameters.replica_lag_warning}}"
ok_output: "MySQL replication channel {{item.name}} is {{item.lag_seconds}} s behind"
warning_output: "MySQL replication channel {{item.name}} is {{item.lag_seconds}} s behind (threshold {{parameters.replica_lag_warning}} s)"
critical_output: "MySQL replication channel {{item.name}} {{variables.status}}"
# Allow a minute for the primary to restart.
for: 1m
unknown_if_missing: false
