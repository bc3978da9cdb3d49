summary: Postfix availability
if_group: postfix
if: "{{collector.postfix.available}} >= 0"
interval: 30s
critical_if: "{{collector.postfix.available}} == 0"
ok_output: "the Postfix master process is running"
critical_output: "the Postfix master process is not running; see postfix status"
attempts: 2
traits:
  names_subject: true
