summary: MariaDB or MySQL availability
if_group: mysql
if: "not is_missing({{collector.mysql.limited}}) or {{collector.mysql.available}} >= 0"
interval: 10s
variables:
  status: >-
    '%s %s responded in %s ms' % ({{collector.mysql.product}}, {{collector.mysql.version}}, {{collector.mysql.latency_ms}})
    if is_missing({{collector.mysql.limited}}) else 'MySQL is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.mysql.limited}}) and {{collector.mysql.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "MySQL is not responding: {{collector.mysql.problem}}"
# A restart must not alert.
attempts: 3
traits:
  names_subject: true
