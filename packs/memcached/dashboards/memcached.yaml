title: Memcached
if_group: memcached
panels:
  - title: Requests
    series:
      - { metric: memcached.cmd_get/s, name: get }
      - { metric: memcached.cmd_set/s, name: set }
  - title: Cache hit ratio
    series:
      - { metric: memcached.hit_percent, name: hits }
  - title: Memory
    series:
      - { metric: memcached.bytes, name: items }
      - { metric: memcached.limit_maxbytes, name: limit }
  - title: Evictions
    series:
      - { metric: memcached.evictions/s, name: all }
      - { metric: memcached.evicted_unfetched/s, name: never fetched }
  - title: Connections
    series:
      - { metric: memcached.curr_connections, name: open }
  - title: Network
    series:
      - { metric: memcached.bytes_read/s, name: received }
      - { metric: memcached.bytes_written/s, name: sent }
