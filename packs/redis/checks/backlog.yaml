summary: Growth of Redis lists, compared with their usual length
if_group: redis
if: "len({{collector.redis.lists}}) >= 0"
interval: 1m
for_each: "{{collector.redis.lists}}"
skip_if: "is_missing({{item.length}})"
# Redis deletes an empty list, so the queue of a healthy consumer is rarely seen.
variables:
  backlog: >-
    compare_with_history('backlog', {{item.length}}, 'growth', unit='entries', minutes=11, initial=0,
    factor={{parameters.backlog_factor}}, margin={{parameters.backlog_min}})
warning_if: "{{variables.backlog.unusual}}"
ok_output: "{{collector.redis.product}} list {{item.name}} {{variables.backlog.text}}"
warning_output: "{{collector.redis.product}} list {{item.name}} has a growing {{variables.backlog.text}}; check its consumer"
traits:
  names_subject: true
  gates_changes: false
explained_by:
  - check: redis.answers
  - check: reachability.redis
  - check: redis.writes
  - check: linux.services
  - check: linux.failed-units
  - check: linux.crash-loops
  - check: linux.frozen
  - check: linux.timer-run-time
  - check: linux.error-output
  - check: redis.backlog
