summary: RabbitMQ memory and disk alarms
if_group: rabbitmq
if: "{{collector.rabbitmq.memory_alarm}} >= 0"
interval: 30s
critical_if: "{{collector.rabbitmq.memory_alarm}} == 1 or {{collector.rabbitmq.disk_alarm}} == 1"
ok_output: "{{collector.rabbitmq.memory_percent}} % of the memory limit is used"
critical_output: "publishers are blocked: memory alarm {{collector.rabbitmq.memory_alarm}}, disk alarm {{collector.rabbitmq.disk_alarm}} (1 is on)"
