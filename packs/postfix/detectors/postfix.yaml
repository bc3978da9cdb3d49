summary: Postfix is running or enabled at boot
if: >-
  not is_missing({{collector.postfix.available}})
  or (file_exists('/run/systemd/system') and file_exists('/etc/systemd/system/multi-user.target.wants/postfix.service') and file_exists('/etc/postfix/main.cf'))
groups: [postfix]
interval: 60s
