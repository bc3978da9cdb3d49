summary: NUT server availability
if_group: nut
if: "{{collector.nut.available}} >= 0"
interval: 10s
critical_if: "{{collector.nut.available}} == 0"
warning_if: "{{collector.nut.count}} == 0"
ok_output: "upsd responded in {{collector.nut.latency_ms}} ms"
warning_output: "upsd has no UPS; add one to ups.conf"
critical_output: "upsd is not responding: {{collector.nut.problem}}"
# A restart must not alert.
attempts: 3
traits:
  names_subject: true
