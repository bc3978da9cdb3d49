summary: Sustained lock waits
if_group: postgresql
if: >-
  {{collector.postgresql.lock_wait_seconds}} >= 0
  or ({{collector.postgresql_clusters.lock_wait_seconds}} >= 0 and is_missing({{collector.postgresql.problem}}))
interval: 10s
variables:
  # Process titles cover the local servers that have no login.
  by_login: >-
    not is_missing({{collector.postgresql.lock_wait_seconds}})
    and (is_missing({{collector.postgresql_clusters.lock_wait_seconds}})
    or {{collector.postgresql.lock_wait_seconds}} >= {{collector.postgresql_clusters.lock_wait_seconds}})
  seconds: "{{collector.postgresql.lock_wait_seconds}} if {{variables.by_login}} else {{collector.postgresql_clusters.lock_wait_seconds}}"
  sessions: "{{collector.postgresql.lock_wait_sessions}} if {{variables.by_login}} else {{collector.postgresql_clusters.lock_wait_sessions}}"
  waits: "'PostgreSQL: ' + {{collector.postgresql.lock_wait}} if {{variables.by_login}} else {{collector.postgresql_clusters.lock_wait}}"
critical_if: "{{variables.seconds}} > {{parameters.lock_wait_warning}} and {{variables.sessions}} >= {{parameters.lock_sessions_critical}}"
warning_if: "{{variables.seconds}} > {{parameters.lock_wait_warning}}"
ok_output: "PostgreSQL has no sustained lock waits"
warning_output: "{{variables.waits}}"
critical_output: "{{variables.waits}}"
traits:
  names_subject: true
