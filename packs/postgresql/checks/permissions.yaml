summary: Permissions of the monitoring account
if_group: postgresql
if: "{{collector.postgresql.available}} == 1"
interval: 60s
warning_if: "not is_missing({{collector.postgresql.missing_permission}})"
ok_output: "the PostgreSQL account can read all monitored data"
warning_output: "PostgreSQL: {{collector.postgresql.missing_permission}}"
attempts: 3
traits:
  names_subject: true
