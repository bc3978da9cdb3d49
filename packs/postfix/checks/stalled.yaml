summary: Postfix processing of new mail
if_group: postfix
if: "{{collector.postfix.waiting_seconds}} >= 0"
interval: 60s
critical_if: "{{collector.postfix.waiting_seconds}} >= {{parameters.waiting_critical}}"
ok_output: "no new message is overdue in Postfix"
critical_output: "a new message has waited {{collector.postfix.waiting_seconds}} s in Postfix; check pickup and qmgr in the mail log"
attempts: 2
traits:
  names_subject: true
