summary: Growth of queues, compared with their usual length
if_group: rabbitmq
if: "{{collector.rabbitmq.longest_queue_messages}} >= 0"
interval: 1m
for_each: "[] if is_missing({{collector.rabbitmq.queues.*}}) else {{collector.rabbitmq.queues.*}}"
# Consuming does not remove messages from a stream.
skip_if: "not is_missing({{item.type}}) and {{item.type}} == 'stream'"
variables:
  backlog: >-
    compare_with_history('backlog', {{item.messages}}, 'growth', unit='messages', minutes=11, initial=0,
    factor={{parameters.backlog_factor}}, margin={{parameters.backlog_min}})
warning_if: "{{variables.backlog.unusual}}"
ok_output: "RabbitMQ queue {{item.name}} {{variables.backlog.text}}"
warning_output: "RabbitMQ queue {{item.name}} has a growing {{variables.backlog.text}}; check its consumers"
traits:
  names_subject: true
  gates_changes: false
explained_by:
  - { check: rabbitmq.queues, same_item: true }
  - check: rabbitmq.answers
  - check: rabbitmq.alarms
  - check: reachability.rabbitmq
  - check: linux.services
  - check: linux.failed-units
  - check: linux.crash-loops
  - check: linux.frozen
  - check: linux.timer-run-time
  - check: linux.error-output
  - check: rabbitmq.backlog
