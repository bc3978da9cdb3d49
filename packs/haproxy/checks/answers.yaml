summary: HAProxy availability
if_group: haproxy
if: "{{collector.haproxy.available}} >= 0"
interval: 10s
critical_if: "{{collector.haproxy.available}} == 0"
ok_output: "HAProxy is up, {{collector.haproxy.connections}} open connections"
critical_output: "HAProxy is not responding: {{collector.haproxy.problem}}"
attempts: 2
