summary: Redis availability
if_group: redis
interval: 10s
critical_if: "{{collector.redis.available}} == 0"
ok_output: "redis {{collector.redis.version}} responded in {{collector.redis.latency_ms}} ms"
critical_output: "redis is not responding: {{collector.redis.problem}}"
# Redis can miss one request while saving to disk.
attempts: 2
