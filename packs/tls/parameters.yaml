targets:
  type: strings
  default: []
  options: [name, servername, ca, trust, timeout]
  help: >-
    Targets, one host:port per entry (default port: 443), each followed by options:
    servername=shop.example (expected name; default: the host), ca=/etc/ssl/our-ca.pem (used instead of
    the CAs bundled with Node.js), trust=any (accept any issuer), timeout=5s, name=shop. For example: shop.example name=shop
warning_days:
  type: float
  default: 14
  min: 0
  help: Warning threshold for days until certificate expiry.
critical_days:
  type: float
  default: 3
  min: 0
  help: Critical threshold for days until certificate expiry.
