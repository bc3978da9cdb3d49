summary: Replica that no longer has a primary
if_group: redis
if: "len({{collector.redis.replication_sources}}) >= 0"
interval: 30s
for_each: "{{collector.redis.replication_sources}}"
variables:
  product: "'Redis' if is_missing({{collector.redis.product}}) else {{collector.redis.product}}"
# Only the absence of the primary is a problem.
warning_if: "False"
ok_output: "{{variables.product}} is a replica of {{item.text}}"
when_missing: warning
missing_output: "{{variables.product}} is no longer a replica of {{item.text}}. If it was promoted, select Forget"
# A migration replicates for a short time.
remember_if: "{{item.is_running}} and {{item.seen_seconds}} >= 600"
# It was promoted.
forget_if: "{{collector.redis.connected_slaves}} > {{item.own_replicas}}"
# A switchover must not alert.
for: 2m
traits:
  names_subject: true
  gates_changes: false
