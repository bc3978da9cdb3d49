summary: RabbitMQ is running, remembered or enabled at boot
if: >-
  not is_missing({{collector.rabbitmq}})
  or (file_exists('/run/systemd/system') and file_exists('/etc/systemd/system/multi-user.target.wants/rabbitmq-server.service'))
groups: [rabbitmq]
interval: 30s
