summary: Redis persistence status
if_group: redis
if: "{{collector.redis.persistence_ok}} >= 0"
interval: 30s
critical_if: "{{collector.redis.persistence_ok}} == 0"
ok_output: "the last Redis save succeeded"
critical_output: "the last Redis save failed: see the Redis log; by default Redis rejects writes until a save succeeds"
attempts: 2
