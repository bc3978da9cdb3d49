summary: Redis memory usage with the noeviction policy
if_group: redis
# A cache that evicts keys is expected to be full.
if: "{{collector.redis.memory_percent}} >= 0 and {{collector.redis.maxmemory_policy}} == 'noeviction'"
interval: 30s
variables:
  product: "'Redis' if is_missing({{collector.redis.product}}) else {{collector.redis.product}}"
  used: "{{collector.redis.memory_percent}}"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.memory_critical}}"
warning_if: "{{variables.used}} >= {{parameters.memory_warning}}"
recover_if: "{{variables.used}} < {{parameters.memory_warning}} - 3"
ok_output: "{{variables.shown}} % of {{variables.product}}'s maxmemory is used"
warning_output: "{{variables.shown}} % of {{variables.product}}'s maxmemory is used (threshold {{parameters.memory_warning}} %); at 100 % writes are rejected"
critical_output: "{{variables.shown}} % of {{variables.product}}'s maxmemory is used (threshold {{parameters.memory_critical}} %); at 100 % writes are rejected"
attempts: 2
traits:
  names_subject: true
