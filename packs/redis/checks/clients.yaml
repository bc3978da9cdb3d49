summary: Redis client connection usage
if_group: redis
if: "{{collector.redis.clients_percent}} >= 0"
interval: 30s
variables:
  product: "'Redis' if is_missing({{collector.redis.product}}) else {{collector.redis.product}}"
  used: "{{collector.redis.clients_percent}}"
  shown: "'%d of %d' % ({{collector.redis.connected_clients}}, {{collector.redis.maxclients}})"
critical_if: "{{variables.used}} >= {{parameters.clients_critical}}"
warning_if: "{{variables.used}} >= {{parameters.clients_warning}}"
ok_output: "{{variables.shown}} {{variables.product}} clients are connected"
warning_output: "{{variables.shown}} {{variables.product}} clients are connected (threshold {{parameters.clients_warning}} %)"
critical_output: "{{variables.shown}} {{variables.product}} clients are connected (threshold {{parameters.clients_critical}} %)"
attempts: 2
traits:
  names_subject: true
