title: nginx
if_group: nginx
panels:
  - title: Requests
    kind: line
    unit: per-second
    series:
      - metric: nginx.requests_per_second
        name: requests
  - title: Connections
    kind: area
    unit: count
    series:
      - metric: nginx.connections.waiting
        name: waiting
      - metric: nginx.connections.writing
        name: writing
      - metric: nginx.connections.reading
        name: reading
  - title: New and dropped connections
    kind: line
    unit: per-second
    series:
      - metric: nginx.accepted_per_second
        name: accepted
      - metric: nginx.dropped_per_second
        name: dropped
  - title: Response time
    kind: line
    unit: ms
    series:
      - metric: nginx.latency_ms
        name: status page
