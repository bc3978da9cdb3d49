summary: WAL archiving status, if enabled
if_group: postgresql
if: >-
  {{collector.postgresql.archive_failing}} >= 0
  or (len({{collector.postgresql_clusters.archive_problem}}) >= 0 and is_missing({{collector.postgresql.problem}}))
interval: 30s
variables:
  local: "'' if is_missing({{collector.postgresql_clusters.archive_problem}}) else {{collector.postgresql_clusters.archive_problem}}"
  problem: >-
    {{variables.local}} if {{variables.local}} != '' else "PostgreSQL's archive_command is failing"
critical_if: "{{variables.local}} != '' or {{collector.postgresql.archive_failing}} == 1"
ok_output: "PostgreSQL is archiving its WAL"
critical_output: "{{variables.problem}}: point-in-time recovery is unavailable and the disk will fill up; see the server log"
# Allow the archive's host to reboot.
for: 4m
unknown_if_missing: false
traits:
  names_subject: true
