summary: Age of the oldest open transaction
if_group: postgresql
if: "{{collector.postgresql.oldest_transaction_seconds}} >= 0"
interval: 60s
variables:
  shown: "'%d min' % ({{collector.postgresql.oldest_transaction_seconds}} / 60)"
warning_if: "{{collector.postgresql.oldest_transaction_seconds}} >= {{parameters.transaction_age_warning}}"
ok_output: "the oldest PostgreSQL transaction has been open for {{variables.shown}}"
warning_output: "a PostgreSQL transaction has been open for {{variables.shown}} and prevents vacuum from removing dead rows (pg_stat_activity, by xact_start)"
traits:
  names_subject: true
