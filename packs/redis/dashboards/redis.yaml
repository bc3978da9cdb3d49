title: Redis
if_group: redis
panels:
  - title: Commands
    kind: area
    series:
      - { metric: redis.total_commands_processed/s, name: commands }
  - title: Memory
    help: Allocated and resident memory.
    series:
      - { metric: redis.used_memory, name: used }
      - { metric: redis.used_memory_rss, name: resident }
      - { metric: redis.maxmemory, name: limit }
  - title: Cache hit ratio
    series:
      - { metric: redis.hit_percent, name: hits }
  - title: Keys
    kind: area
    series:
      - { metric: redis.databases.keys }
  - title: Expired and evicted keys
    series:
      - { metric: redis.expired_keys/s, name: expired }
      - { metric: redis.evicted_keys/s, name: evicted }
  - title: Clients
    series:
      - { metric: redis.connected_clients, name: connected }
      - { metric: redis.blocked_clients, name: blocked }
  - title: Network
    series:
      - { metric: redis.total_net_input_bytes/s, name: received }
      - { metric: redis.total_net_output_bytes/s, name: sent }
  - title: CPU
    help: Commands run on one core, so Redis is saturated near 100 percent.
    series:
      - { metric: redis.cpu_percent, name: usage }
  - title: Response time
    help: Time to connect and run INFO.
    series:
      - { metric: redis.latency_ms, name: latency }
