summary: Web server traffic, compared with its usual level
if: "len({{collector.webserver_errors.servers}}) > 0"
interval: 1m
for_each: "{{collector.webserver_errors.servers}}"
skip_if: "is_missing({{item.requests_per_minute}})"
variables:
  requests: >-
    compare_with_history('requests', {{item.requests_per_minute}}, 'below', unit='a minute', minutes=7,
    factor={{parameters.traffic_factor}}, margin={{parameters.traffic_min}})
warning_if: "{{variables.requests.unusual}}"
ok_output: "{{item.name}} {{variables.requests.text}}"
warning_output: "{{item.name}} receives far fewer {{variables.requests.text}}; check the firewall, DNS and load balancer"
traits:
  names_subject: true
  gates_changes: false
  intermittent: true
explained_by:
  - check: nginx.answers
  - check: apache.answers
  - check: haproxy.answers
  - check: reachability.nginx
  - check: reachability.apache
  - check: reachability.haproxy
  - check: reachability.caddy
  - { check: linux.frozen, critical: true }
  - check: webserver.traffic
  - check: webserver.errors
  - check: webserver.success-ratio
  - { check: webserver.certificates, critical: true }
