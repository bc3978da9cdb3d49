summary: Replication status and lag
if_group: postgresql
if: "{{collector.postgresql.standby_receiving}} >= 0"
interval: 30s
variables:
  lag: "{{collector.postgresql.standby_lag_seconds}}"
  link: "'' if {{collector.postgresql.standby_receiving}} else ' and not connected to its primary'"
critical_if: "{{variables.lag}} >= {{parameters.replica_lag_critical}}"
warning_if: "{{variables.lag}} >= {{parameters.replica_lag_warning}} or {{collector.postgresql.standby_receiving}} == 0"
ok_output: "the PostgreSQL standby is {{variables.lag}} s behind"
warning_output: "the PostgreSQL standby is {{variables.lag}} s behind{{variables.link}}"
critical_output: "the PostgreSQL standby is {{variables.lag}} s behind (threshold {{parameters.replica_lag_critical}} s)"
# Allow a minute for the primary to restart.
for: 2m
unknown_if_missing: false
