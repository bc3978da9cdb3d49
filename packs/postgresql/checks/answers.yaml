summary: PostgreSQL availability
if_group: postgresql
if: "not is_missing({{collector.postgresql.limited}}) or {{collector.postgresql.available}} >= 0"
interval: 10s
variables:
  status: >-
    'PostgreSQL %s responded in %s ms' % ({{collector.postgresql.version}}, {{collector.postgresql.latency_ms}})
    if is_missing({{collector.postgresql.limited}}) else 'PostgreSQL is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.postgresql.limited}}) and {{collector.postgresql.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "PostgreSQL is not responding: {{collector.postgresql.problem}}"
# A restart must not alert.
attempts: 3
traits:
  names_subject: true
