summary: Apache availability
if_group: apache
if: "not is_missing({{collector.apache.limited}}) or {{collector.apache.available}} >= 0"
interval: 10s
variables:
  status: >-
    'Apache responded in %.1f ms' % {{collector.apache.latency_ms}}
    if is_missing({{collector.apache.limited}}) else 'Apache is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.apache.limited}}) and {{collector.apache.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "Apache is not responding: {{collector.apache.problem}}"
# A restart must not alert.
attempts: 3
traits:
  names_subject: true
reason_code: "{{collector.apache.reason_code}}"
explained_by:
  # A status page that is proxied to a frozen backend times out, whereas a stopped server refuses.
  - { check: linux.frozen, critical: true, reason: timeout }
