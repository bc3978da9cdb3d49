summary: Redis persistence status
if_group: redis
if: "{{collector.redis.persistence_ok}} >= 0"
interval: 30s
variables:
  product: "'Redis' if is_missing({{collector.redis.product}}) else {{collector.redis.product}}"
  target: "'' if is_missing({{collector.redis.directory}}) else ' in ' + {{collector.redis.directory}}"
critical_if: "{{collector.redis.persistence_ok}} == 0"
ok_output: "the last {{variables.product}} save succeeded"
critical_output: "the last {{variables.product}} save failed{{variables.target}}: see the {{variables.product}} log; by default {{variables.product}} rejects writes until a save succeeds"
attempts: 2
traits:
  names_subject: true
