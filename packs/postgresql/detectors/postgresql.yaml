summary: PostgreSQL is running, remembered or enabled at boot
if: >-
  not is_missing({{collector.postgresql}})
  or (file_exists('/run/systemd/system') and file_exists('/etc/systemd/system/multi-user.target.wants/postgresql.service'))
groups: [postgresql]
interval: 30s
