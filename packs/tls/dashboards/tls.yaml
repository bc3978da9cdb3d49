title: Certificates
if_group: tls-probe
panels:
  - title: Days left
    kind: bar
    unit: count
    series:
      - metric: tls.targets.days_left
  - title: Trusted
    kind: number
    unit: count
    series:
      - metric: tls.targets.trusted
  - title: TLS handshake
    kind: line
    unit: ms
    series:
      - metric: tls.targets.handshake_ms
