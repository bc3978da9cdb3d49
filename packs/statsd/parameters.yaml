enabled:
  type: bool
  default: false
  help: Enable the StatsD listener.
enabled_if_group:
  type: string
  default: statsd-listener
  help: Also enable the listener on hosts in this group. Empty for none.
address:
  type: string
  default: 127.0.0.1
  help: >-
    Address to listen on. A non-loopback address, such as 0.0.0.0, accepts data from anyone who can reach
    it, because the protocol has no authentication.
port:
  type: int
  default: 8125
  min: 1
  max: 65535
  help: The UDP port.
percentiles:
  type: strings
  default: ["90", "99"]
  help: Percentiles to report for timers and histograms (as upper_90 etc.), above 0 and below 100. They are absent after ten seconds without events, so use a default in checks, as in {{collector.statsd.timers.api.upper_90||0}}.
series_max:
  type: int
  default: 1000
  min: 1
  max: 1900
  help: >-
    Maximum series per sender. The total limit is 1900. A counter uses two, a gauge or set one, and a timer seven plus one
    per percentile. A series counts until one day after its last sample.
lines_per_second:
  type: int
  default: 20000
  min: 1
  max: 1000000
  help: Maximum lines per second per sender. Excess lines are counted as too_fast.
idle_minutes:
  type: int
  default: 60
  min: 1
  max: 1440
  unit: minutes
  help: How long an idle series is still reported. Gauges repeat their last value and counters report zero.
