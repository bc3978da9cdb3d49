summary: PostgreSQL is running or enabled at boot
if: >-
  not is_missing({{collector.postgresql.available}})
  or (file_exists('/run/systemd/system') and file_exists('/etc/systemd/system/multi-user.target.wants/postgresql.service'))
groups: [postgresql]
interval: 30s
