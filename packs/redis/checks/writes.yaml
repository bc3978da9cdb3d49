summary: Writes that Redis rejects
if_group: redis
if: "{{collector.redis.available}} == 1"
interval: 10s
critical_if: "{{collector.redis.write_problem}} != ''"
ok_output: "Redis is not rejecting writes"
critical_output: "Redis rejects writes: {{collector.redis.write_problem}}"
# Allow a minute for a replica to restart.
for: 1m
