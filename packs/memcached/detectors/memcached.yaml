summary: Memcached is running, remembered or enabled at boot
if: >-
  not is_missing({{collector.memcached}})
  or (file_exists('/run/systemd/system') and file_exists('/etc/systemd/system/multi-user.target.wants/memcached.service'))
groups: [memcached]
interval: 30s
