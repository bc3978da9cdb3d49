summary: memcached availability
if_group: memcached
if: "not is_missing({{collector.memcached.limited}}) or {{collector.memcached.available}} >= 0"
interval: 10s
variables:
  status: >-
    'memcached %s responded in %s ms' % ({{collector.memcached.version}}, {{collector.memcached.latency_ms}})
    if is_missing({{collector.memcached.limited}}) else 'memcached is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.memcached.limited}}) and {{collector.memcached.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "memcached is not responding: {{collector.memcached.problem}}"
# A restart must not alert.
attempts: 3
traits:
  names_subject: true
