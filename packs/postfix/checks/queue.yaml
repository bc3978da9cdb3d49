summary: Postfix queue length
if_group: postfix
if: "{{collector.postfix.queued}} >= 0"
interval: 60s
variables:
  shown: "'Postfix has %d messages queued, %d deferred and %d corrupt' % ({{collector.postfix.queued}}, {{collector.postfix.deferred}}, {{collector.postfix.corrupt}})"
critical_if: "{{collector.postfix.queued}} >= {{parameters.queue_critical}}"
warning_if: "{{collector.postfix.queued}} >= {{parameters.queue_warning}} or {{collector.postfix.corrupt}} > 0"
ok_output: "{{variables.shown}}"
warning_output: "{{variables.shown}}; see postqueue -p"
critical_output: "{{variables.shown}}; see postqueue -p"
for: 5m
traits:
  names_subject: true
