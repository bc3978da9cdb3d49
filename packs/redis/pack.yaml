name: redis
version: 1.0.0
summary: Redis and Valkey memory, clients, commands, replication and persistence.
topics: [automatic detection, monitoring, metrology]
keywords: [redis, valkey, cache, database, key-value]
service:
  check: answers
  units: [redis-server, redis, valkey-server, valkey]
  programs: [redis-server, valkey-server]
  port: "{{parameters.port}}"
  probe: redis
  loopback_only: redis.loopback_only
