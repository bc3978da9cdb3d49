summary: Clock synchronization
if: "{{collector.clock_sync.synchronized}} in [True, False]"
interval: 60s
warning_if: "not {{collector.clock_sync.synchronized}}"
ok_output: "the clock is synchronized"
warning_output: "the clock is not synchronized; check the NTP client"
# Allow time to synchronize after boot.
for: 30m
traits:
  names_subject: true
