summary: nginx availability
if_group: nginx
if: "not is_missing({{collector.nginx.limited}}) or {{collector.nginx.available}} >= 0"
interval: 10s
variables:
  status: >-
    'nginx responded in %.1f ms' % {{collector.nginx.latency_ms}}
    if is_missing({{collector.nginx.limited}}) else 'nginx is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.nginx.limited}}) and {{collector.nginx.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "nginx is not responding: {{collector.nginx.problem}}"
# A restart must not alert.
attempts: 3
traits:
  names_subject: true
reason_code: "{{collector.nginx.reason_code}}"
explained_by:
  # A status page that is proxied to a frozen backend times out, whereas a stopped server refuses.
  - { check: linux.frozen, critical: true, reason: timeout }
