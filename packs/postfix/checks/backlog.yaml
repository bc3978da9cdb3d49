summary: Growth of the Postfix queue, compared with its usual length
if_group: postfix
if: "{{collector.postfix.queued}} >= 0"
interval: 1m
for_each: [Postfix]
variables:
  backlog: >-
    compare_with_history('backlog', {{collector.postfix.queued}}, 'growth', unit='messages', minutes=11,
    factor={{parameters.backlog_factor}}, margin={{parameters.backlog_min}})
warning_if: "{{variables.backlog.unusual}}"
ok_output: "Postfix {{variables.backlog.text}}"
warning_output: "Postfix has a growing {{variables.backlog.text}}; see postqueue -p"
traits:
  names_subject: true
  gates_changes: false
explained_by:
  - check: postfix.running
  - check: postfix.queue
  - check: postfix.stalled
  - check: linux.resolver
