summary: Permissions of the monitoring account
if_group: rabbitmq
if: "{{collector.rabbitmq.available}} == 1"
interval: 60s
warning_if: "not is_missing({{collector.rabbitmq.missing_permission}})"
ok_output: "the RabbitMQ account can read all monitored data"
warning_output: "RabbitMQ: {{collector.rabbitmq.missing_permission}}"
attempts: 3
traits:
  names_subject: true
