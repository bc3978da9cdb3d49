summary: Writes that Redis rejects
if_group: redis
if: "{{collector.redis.available}} == 1"
interval: 10s
variables:
  product: "'Redis' if is_missing({{collector.redis.product}}) else {{collector.redis.product}}"
critical_if: "{{collector.redis.write_problem}} != ''"
ok_output: "{{variables.product}} is not rejecting writes"
critical_output: "{{variables.product}} rejects writes: {{collector.redis.write_problem}}"
# Allow a minute for a replica to restart.
for: 1m
traits:
  names_subject: true
