summary: Queue backlog
if_group: rabbitmq
if: "{{collector.rabbitmq.longest_queue_messages}} >= 0"
interval: 30s
for_each: >-
  ([] if is_missing({{collector.rabbitmq.queues.*}}) else {{collector.rabbitmq.queues.*}})
  + {{collector.rabbitmq.temporary_queues}}
variables:
  # Consuming does not remove messages from a stream.
  is_queue: "is_missing({{item.type}}) or {{item.type}} != 'stream'"
  kind: "'queue' if {{variables.is_queue}} else 'stream'"
critical_if: "{{variables.is_queue}} and {{item.messages}} >= {{parameters.queue_critical}}"
warning_if: "{{variables.is_queue}} and {{item.messages}} >= {{parameters.queue_warning}}"
ok_output: "RabbitMQ {{variables.kind}} {{item.name}} has {{item.messages}} messages"
warning_output: "RabbitMQ queue {{item.name}} has {{item.messages}} messages (threshold {{parameters.queue_warning}})"
critical_output: "RabbitMQ queue {{item.name}} has {{item.messages}} messages (threshold {{parameters.queue_critical}})"
# Short bursts are normal.
for: 10m
