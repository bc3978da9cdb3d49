name: memcached
version: 1.0.0
summary: Memcached memory, connections, hits and evictions.
topics: [automatic detection, monitoring, metrology]
keywords: [memcached, cache, key-value]
service:
  check: answers
  units: [memcached]
  programs: [memcached]
  port: "{{parameters.port}}"
  probe: tcp
