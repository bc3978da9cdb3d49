summary: Apache availability
if_group: apache
if: "{{collector.apache.available}} >= 0"
interval: 10s
variables:
  latency: "'%.1f' % {{collector.apache.latency_ms}}"
critical_if: "{{collector.apache.available}} == 0"
ok_output: "Apache responded in {{variables.latency}} ms"
critical_output: "Apache is not responding: {{collector.apache.problem}}"
attempts: 2
