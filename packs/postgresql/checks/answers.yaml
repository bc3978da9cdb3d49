summary: PostgreSQL availability
if_group: postgresql
interval: 10s
critical_if: "{{collector.postgresql.available}} == 0"
ok_output: "PostgreSQL {{collector.postgresql.version}} responded in {{collector.postgresql.latency_ms}} ms"
critical_output: "PostgreSQL is not responding: {{collector.postgresql.problem}}"
attempts: 2
