summary: WAL archiving status, if enabled
if_group: postgresql
if: "{{collector.postgresql.archive_failing}} >= 0"
interval: 60s
critical_if: "{{collector.postgresql.archive_failing}} == 1"
ok_output: "the last PostgreSQL WAL segment was archived"
critical_output: "PostgreSQL's archive_command is failing: point-in-time recovery is unavailable and the disk will fill up; see the server log"
for: 5m
