summary: MongoDB availability
if_group: mongodb
if: "not is_missing({{collector.mongodb.limited}}) or {{collector.mongodb.available}} >= 0"
interval: 30s
variables:
  status: >-
    'MongoDB %s is responding' % {{collector.mongodb.version}}
    if is_missing({{collector.mongodb.limited}}) else 'MongoDB is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.mongodb.limited}}) and {{collector.mongodb.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "MongoDB is not responding: {{collector.mongodb.problem}}"
attempts: 2
traits:
  names_subject: true
