title: DNS
if_group: dns-probe
panels:
  - title: Up
    kind: number
    unit: count
    series:
      - metric: dns.targets.up
  - title: Response time
    kind: line
    unit: ms
    series:
      - metric: dns.targets.latency_ms
  - title: Records
    kind: line
    unit: count
    series:
      - metric: dns.targets.answer_count
