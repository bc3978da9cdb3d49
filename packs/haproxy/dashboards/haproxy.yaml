title: HAProxy
if_group: haproxy
panels:
  - title: Connections in use
    kind: number
    unit: percent
    series:
      - metric: haproxy.connections_used_percent
  - title: Requests by frontend
    kind: line
    unit: per-second
    series:
      - metric: haproxy.frontends.requests_per_second
  - title: Errors by backend
    kind: line
    unit: per-second
    series:
      - metric: haproxy.backends.errors_per_second
  - title: Response time by backend
    kind: line
    unit: ms
    series:
      - metric: haproxy.backends.answer_ms
  - title: Queued requests by backend
    kind: line
    unit: count
    series:
      - metric: haproxy.backends.queue
  - title: Available servers
    kind: line
    unit: count
    series:
      - metric: haproxy.backends.servers_up
