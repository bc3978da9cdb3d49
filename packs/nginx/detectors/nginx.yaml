summary: nginx is running, remembered or enabled at boot
if: >-
  not is_missing({{collector.nginx}})
  or (file_exists('/run/systemd/system') and file_exists('/etc/systemd/system/multi-user.target.wants/nginx.service'))
groups: [nginx]
interval: 30s
