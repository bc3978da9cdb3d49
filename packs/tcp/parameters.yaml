targets:
  type: strings
  default: []
  options: [name, contains, timeout, slow]
  help: >-
    Targets, one host:port per entry, each followed by options: contains=SSH-2.0 (expected text in the
    server banner), timeout=5s, slow=100ms, name=database. For example: db.example:5432 name=database
slow_ms:
  type: float
  default: 1000
  min: 0
  unit: ms
  help: Warning threshold for connect time, for targets without slow=. 0 disables it.
