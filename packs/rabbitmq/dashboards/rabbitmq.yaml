title: RabbitMQ
if_group: rabbitmq
panels:
  - title: Messages
    kind: area
    series:
      - { metric: rabbitmq.messages_ready, name: ready }
      - { metric: rabbitmq.messages_unacknowledged, name: unacknowledged }
  - title: Message rates
    series:
      - { metric: rabbitmq.publish/s, name: published }
      - { metric: rabbitmq.deliver_get/s, name: delivered }
      - { metric: rabbitmq.ack/s, name: acknowledged }
      - { metric: rabbitmq.redeliver/s, name: redelivered }
  - title: Queues by messages
    kind: bar
    series:
      - { metric: rabbitmq.queues.messages }
  - title: Connections and channels
    series:
      - { metric: rabbitmq.connections, name: connections }
      - { metric: rabbitmq.channels, name: channels }
      - { metric: rabbitmq.consumers, name: consumers }
  - title: Memory
    series:
      - { metric: rabbitmq.memory_used, name: used }
      - { metric: rabbitmq.memory_limit, name: limit }
  - title: Free disk space
    series:
      - { metric: rabbitmq.disk_free, name: free }
      - { metric: rabbitmq.disk_free_limit, name: limit }
  - title: Unroutable messages
    series:
      - { metric: rabbitmq.drop_unroutable/s, name: dropped }
      - { metric: rabbitmq.return_unroutable/s, name: returned }
