summary: Queue backlog
if_group: rabbitmq
if: "{{collector.rabbitmq.longest_queue_messages}} >= 0"
interval: 30s
for_each: >-
  ([] if is_missing({{collector.rabbitmq.queues.*}}) else {{collector.rabbitmq.queues.*}})
  + {{collector.rabbitmq.temporary_queues}}
critical_if: "{{item.messages}} >= {{parameters.queue_critical}}"
warning_if: "{{item.messages}} >= {{parameters.queue_warning}}"
ok_output: "RabbitMQ queue {{item.name}} has {{item.messages}} messages"
warning_output: "RabbitMQ queue {{item.name}} has {{item.messages}} messages (threshold {{parameters.queue_warning}})"
critical_output: "RabbitMQ queue {{item.name}} has {{item.messages}} messages (threshold {{parameters.queue_critical}})"
# Short bursts are normal.
for: 10m
