summary: RabbitMQ availability
if_group: rabbitmq
interval: 10s
critical_if: "{{collector.rabbitmq.available}} == 0"
ok_output: "RabbitMQ {{collector.rabbitmq.version}} responded in {{collector.rabbitmq.latency_ms}} ms"
critical_output: "RabbitMQ is not responding: {{collector.rabbitmq.problem}}"
attempts: 2
