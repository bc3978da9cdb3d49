summary: Replication status and lag
if_group: postgresql
if: >-
  {{collector.postgresql.standby_receiving}} >= 0
  or (len({{collector.postgresql_clusters.standby_problem}}) >= 0 and is_missing({{collector.postgresql.problem}}))
interval: 30s
variables:
  lag: "{{collector.postgresql.standby_lag_seconds}}"
  local: "'' if is_missing({{collector.postgresql_clusters.standby_problem}}) else {{collector.postgresql_clusters.standby_problem}}"
  is_cut_off: "not is_missing({{collector.postgresql.standby_receiving}}) and {{collector.postgresql.standby_receiving}} == 0"
  status: >-
    'not connected to its primary' if {{variables.is_cut_off}}
    else 'connected to its primary; its lag is unknown' if is_missing({{variables.lag}})
    else '%s s behind' % {{variables.lag}}
  problem: "{{variables.local}} if {{variables.local}} != '' else 'the PostgreSQL standby is ' + {{variables.status}}"
critical_if: "{{variables.lag}} >= {{parameters.replica_lag_critical}}"
warning_if: "{{variables.local}} != '' or {{variables.is_cut_off}} or {{variables.lag}} >= {{parameters.replica_lag_warning}}"
ok_output: "the PostgreSQL standby is {{variables.status}}"
warning_output: "{{variables.problem}}"
critical_output: "the PostgreSQL standby is {{variables.lag}} s behind (threshold {{parameters.replica_lag_critical}} s)"
# Allow a minute for the primary to restart.
for: 2m
unknown_if_missing: false
traits:
  names_subject: true
