title: Ports
if_group: tcp-probe
panels:
  - title: Up
    kind: number
    unit: count
    series:
      - metric: tcp.targets.up
  - title: Connect time
    kind: line
    unit: ms
    series:
      - metric: tcp.targets.connect_ms
  - title: DNS lookup
    kind: line
    unit: ms
    series:
      - metric: tcp.targets.dns_ms
