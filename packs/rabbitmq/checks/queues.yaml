summary: Queue backlog
if_group: rabbitmq
if: "{{collector.rabbitmq.longest_queue_messages}} >= 0"
interval: 30s
variables:
  messages: "{{collector.rabbitmq.longest_queue_messages}}"
critical_if: "{{variables.messages}} >= {{parameters.queue_critical}}"
warning_if: "{{variables.messages}} >= {{parameters.queue_warning}}"
ok_output: "the longest queue, {{collector.rabbitmq.longest_queue}}, has {{variables.messages}} messages"
warning_output: "{{collector.rabbitmq.longest_queue}} has {{variables.messages}} messages (threshold {{parameters.queue_warning}})"
critical_output: "{{collector.rabbitmq.longest_queue}} has {{variables.messages}} messages (threshold {{parameters.queue_critical}})"
# Short bursts are normal.
for: 10m
