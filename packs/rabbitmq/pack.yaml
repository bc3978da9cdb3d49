name: rabbitmq
version: 1.0.0
summary: RabbitMQ queues, messages, memory, disk and cluster status from the management plugin.
topics: [automatic detection, monitoring, metrology]
keywords: [rabbitmq, amqp, queue, messages]
service:
  check: answers
  units: [rabbitmq-server]
  programs: [beam.smp]
  port: [5672, 5671]
  probe: tcp
