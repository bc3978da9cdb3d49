summary: nginx availability
if_group: nginx
if: "{{collector.nginx.available}} >= 0"
interval: 10s
variables:
  latency: "'%.1f' % {{collector.nginx.latency_ms}}"
critical_if: "{{collector.nginx.available}} == 0"
ok_output: "nginx responded in {{variables.latency}} ms"
critical_output: "nginx is not responding: {{collector.nginx.problem}}"
attempts: 2
