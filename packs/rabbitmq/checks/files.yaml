summary: RabbitMQ file descriptor usage, including connections
if_group: rabbitmq
if: "{{collector.rabbitmq.files_percent}} >= 0"
interval: 60s
variables:
  shown: "'%.1f' % {{collector.rabbitmq.files_percent}}"
warning_if: "{{collector.rabbitmq.files_percent}} >= {{parameters.files_warning}}"
ok_output: "{{variables.shown}} % of RabbitMQ's file descriptors are in use"
warning_output: "{{variables.shown}} % of RabbitMQ's file descriptors are in use (threshold {{parameters.files_warning}} %); at 100 % connections are rejected"
attempts: 2
traits:
  names_subject: true
