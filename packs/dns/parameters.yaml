targets:
  type: strings
  default: []
  options: [name, server, type, expect, timeout, slow]
  help: >-
    DNS names to query, one per entry, each followed by options: server=192.0.2.53 (or with a port: 127.0.0.1:5353, [::1]:53;
    default: system resolvers), type=A (AAAA, CAA, CNAME, MX, NS, PTR, SRV, TXT), expect=192.0.2.1,192.0.2.2 (required
    records), timeout=5s, slow=200ms, name=shop. For example: shop.example server=192.0.2.53 expect=192.0.2.1
slow_ms:
  type: float
  default: 500
  min: 0
  unit: ms
  help: Warning threshold for response time, for targets without slow=. 0 disables it.
