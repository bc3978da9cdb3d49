summary: RabbitMQ availability
if_group: rabbitmq
if: "not is_missing({{collector.rabbitmq.limited}}) or {{collector.rabbitmq.available}} >= 0"
interval: 30s
variables:
  status: >-
    'RabbitMQ %s responded in %s ms' % ({{collector.rabbitmq.version}}, {{collector.rabbitmq.latency_ms}})
    if is_missing({{collector.rabbitmq.limited}}) else 'RabbitMQ is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.rabbitmq.limited}}) and {{collector.rabbitmq.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "RabbitMQ is not responding: {{collector.rabbitmq.problem}}"
# A restart must not alert.
attempts: 2
traits:
  names_subject: true
