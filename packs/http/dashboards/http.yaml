title: HTTP
if_group: http-probe
panels:
  - title: Up
    kind: number
    unit: count
    series:
      - metric: http.targets.up
  - title: Total response time
    kind: line
    unit: ms
    series:
      - metric: http.targets.total_ms
  - title: Time to first byte
    kind: line
    unit: ms
    series:
      - metric: http.targets.first_byte_ms
  - title: TLS handshake
    kind: line
    unit: ms
    series:
      - metric: http.targets.tls_ms
  - title: Connect time
    kind: line
    unit: ms
    series:
      - metric: http.targets.connect_ms
  - title: DNS lookup
    kind: line
    unit: ms
    series:
      - metric: http.targets.dns_ms
