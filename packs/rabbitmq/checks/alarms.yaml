summary: RabbitMQ memory and disk alarms
if_group: rabbitmq
if: "{{collector.rabbitmq.memory_alarm}} >= 0"
interval: 30s
variables:
  resource: >-
    'disk space' if {{collector.rabbitmq.memory_alarm}} == 0
    else ('memory' if {{collector.rabbitmq.disk_alarm}} == 0 else 'memory and disk space')
critical_if: "{{collector.rabbitmq.memory_alarm}} == 1 or {{collector.rabbitmq.disk_alarm}} == 1"
ok_output: "{{collector.rabbitmq.memory_percent}} % of RabbitMQ's memory limit is used"
critical_output: "RabbitMQ blocks publishers because it is low on {{variables.resource}}"
traits:
  names_subject: true
