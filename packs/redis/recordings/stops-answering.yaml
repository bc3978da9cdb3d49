summary: Redis stops responding, then recovers with full memory.
node: db-1
groups: [linux]
moments:
  - lasts: 2m
    collected:
      redis:
        available: 1
        latency_ms: 0.6
        version: 7.0.15
        role: master
        connected_clients: 12
        maxclients: 10000
        clients_percent: 0.12
        memory_percent: 41
        maxmemory_policy: noeviction
        persistence_ok: 1
    expect:
      groups: [redis]
      checks: { answers: ok, clients: ok, memory: ok, persistence: ok, replication: elsewhere }
      alerts: []
  # One failed request is tolerated.
  - lasts: 10s
    collected:
      redis: { available: 0, problem: connect ECONNREFUSED 127.0.0.1:6379 }
    expect:
      checks: { answers: ok }
  - lasts: 2m
    expect:
      groups: [redis]
      checks: { answers: critical }
      alerts: ["problem: redis.answers is critical on db-1"]
  - lasts: 10m
    collected:
      redis:
        available: 1
        latency_ms: 0.7
        version: 7.0.15
        clients_percent: 0.1
        memory_percent: 98
        maxmemory_policy: noeviction
        persistence_ok: 1
    expect:
      checks: { answers: ok, memory: critical }
