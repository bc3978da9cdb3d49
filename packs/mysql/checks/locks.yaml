summary: Sustained lock waits
if_group: mysql
if: "{{collector.mysql.available}} == 1"
interval: 10s
variables:
  is_sustained: "{{collector.mysql.lock_wait_seconds}} > {{parameters.lock_wait_warning}}"
critical_if: "{{variables.is_sustained}} and {{collector.mysql.lock_wait_sessions}} >= {{parameters.lock_sessions_critical}}"
warning_if: "{{variables.is_sustained}}"
unknown_if: "not is_missing({{collector.mysql.lock_problem}})"
ok_output: "{{collector.mysql.product}} has no sustained lock waits"
warning_output: "{{collector.mysql.product}}: {{collector.mysql.lock_wait}}"
critical_output: "{{collector.mysql.product}}: {{collector.mysql.lock_wait}}"
unknown_output: "{{collector.mysql.product}}: {{collector.mysql.lock_problem}}"
traits:
  names_subject: true
