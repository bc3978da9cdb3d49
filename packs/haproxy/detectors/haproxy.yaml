summary: HAProxy is running, remembered or enabled at boot
if: >-
  not is_missing({{collector.haproxy}})
  or (file_exists('/run/systemd/system') and file_exists('/etc/systemd/system/multi-user.target.wants/haproxy.service'))
groups: [haproxy]
interval: 30s
