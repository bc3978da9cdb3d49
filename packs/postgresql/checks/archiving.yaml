summary: WAL archiving status, if enabled
if_group: postgresql
if: "{{collector.postgresql.archive_failing}} >= 0"
interval: 60s
critical_if: "{{collector.postgresql.archive_failing}} == 1"
ok_output: "the last segment was archived"
critical_output: "archive_command is failing: point-in-time recovery is unavailable and the disk will fill up; see the server log"
for: 5m
