title: Apache
if_group: apache
panels:
  - title: Requests
    kind: line
    unit: per-second
    series:
      - metric: apache.requests_per_second
        name: requests
  - title: Workers
    kind: area
    unit: count
    series:
      - metric: apache.busy_workers
        name: busy
      - metric: apache.idle_workers
        name: idle
  - title: Sent
    kind: area
    unit: bytes/s
    series:
      - metric: apache.sent_bytes_per_second
        name: sent
  - title: Response time
    kind: line
    unit: ms
    series:
      - metric: apache.latency_ms
        name: status page
