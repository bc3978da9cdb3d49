summary: Redis availability
if_group: redis
if: "not is_missing({{collector.redis.limited}}) or {{collector.redis.available}} >= 0"
interval: 10s
variables:
  product: "'Redis' if is_missing({{collector.redis.product}}) else {{collector.redis.product}}"
  status: >-
    '%s responded in %s ms' % ({{collector.redis.version}}, {{collector.redis.latency_ms}})
    if is_missing({{collector.redis.limited}}) else 'is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.redis.limited}}) and {{collector.redis.available}} == 0"
ok_output: "{{variables.product}} {{variables.status}}"
critical_output: "{{variables.product}} is not responding: {{collector.redis.problem}}"
# A restart must not alert.
attempts: 3
traits:
  names_subject: true
