summary: HAProxy backend server status
if_group: haproxy
if: "{{collector.haproxy.available}} == 1"
interval: 10s
variables:
  backends: "string_join({{collector.haproxy.backends_down}}, ', ')"
  servers: "string_join({{collector.haproxy.servers_down}}, ', ')"
critical_if: "len({{collector.haproxy.backends_down}}) > 0"
warning_if: "len({{collector.haproxy.servers_down}}) > 0"
ok_output: "no server is down"
warning_output: "down: {{variables.servers}}"
critical_output: "no server available for backend {{variables.backends}}; down: {{variables.servers}}"
attempts: 2
