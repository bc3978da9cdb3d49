summary: Connection usage
if_group: postgresql
if: "{{collector.postgresql.connections_percent}} >= 0"
interval: 30s
variables:
  used: "{{collector.postgresql.connections_percent}}"
  shown: "'%d of %d PostgreSQL connections' % ({{collector.postgresql.connections}}, {{collector.postgresql.max_connections}})"
critical_if: "{{variables.used}} >= {{parameters.connections_critical}}"
warning_if: "{{variables.used}} >= {{parameters.connections_warning}}"
ok_output: "{{variables.shown}} are in use"
warning_output: "{{variables.shown}} are in use (threshold {{parameters.connections_warning}} %); at 100 % clients are rejected"
critical_output: "{{variables.shown}} are in use (threshold {{parameters.connections_critical}} %); at 100 % clients are rejected"
attempts: 2
traits:
  names_subject: true
