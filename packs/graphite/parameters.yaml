enabled:
  type: bool
  default: false
  help: Enable the Graphite listener.
enabled_if_group:
  type: string
  default: graphite-listener
  help: Also enable the listener on hosts in this group. Empty for none.
address:
  type: string
  default: 127.0.0.1
  help: >-
    Address to listen on. A non-loopback address, such as 0.0.0.0, accepts data from anyone who can reach
    it, because the protocol has no authentication.
port:
  type: int
  default: 2003
  min: 1
  max: 65535
  help: TCP and UDP port.
series_max:
  type: int
  default: 1000
  min: 1
  max: 1900
  help: Maximum series per sender. The total limit is 1900. A series counts until one day after its last sample.
lines_per_second:
  type: int
  default: 20000
  min: 1
  max: 1000000
  help: Maximum lines per second per sender. Excess lines are counted as too_fast.
idle_minutes:
  type: int
  default: 10
  min: 1
  max: 1440
  unit: minutes
  help: How long a series stays available to expressions after its last sample.
