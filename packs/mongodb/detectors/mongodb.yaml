summary: MongoDB is running, remembered or enabled at boot
if: >-
  not is_missing({{collector.mongodb}})
  or (file_exists('/run/systemd/system') and file_exists('/etc/systemd/system/multi-user.target.wants/mongod.service'))
groups: [mongodb]
interval: 60s
