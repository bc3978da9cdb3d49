summary: Apache is running, remembered or enabled at boot
if: >-
  not is_missing({{collector.apache}})
  or (file_exists('/run/systemd/system') and (file_exists('/etc/systemd/system/multi-user.target.wants/apache2.service')
  or file_exists('/etc/systemd/system/multi-user.target.wants/httpd.service')))
groups: [apache]
interval: 30s
