summary: Replica connection to the primary
if_group: redis
if: "{{collector.redis.master_link_up}} >= 0"
interval: 10s
variables:
  product: "'Redis' if is_missing({{collector.redis.product}}) else {{collector.redis.product}}"
critical_if: "{{collector.redis.master_link_up}} == 0"
warning_if: "{{collector.redis.master_last_io_seconds_ago}} >= {{parameters.replica_silence_warning}}"
ok_output: "the {{variables.product}} replica is connected to {{collector.redis.master}}"
warning_output: "the {{variables.product}} replica has had no data from {{collector.redis.master}} for {{collector.redis.master_last_io_seconds_ago}} s"
critical_output: "the {{variables.product}} replica's connection to {{collector.redis.master}} is down"
# Allow a minute for the primary to restart.
for: 1m
unknown_if_missing: false
traits:
  names_subject: true
