summary: Redis or Valkey is running, remembered or enabled at boot
if: >-
  not is_missing({{collector.redis}})
  or (file_exists('/run/systemd/system') and (file_exists('/etc/systemd/system/multi-user.target.wants/redis-server.service')
  or file_exists('/etc/systemd/system/multi-user.target.wants/valkey-server.service')))
groups: [redis]
interval: 30s
