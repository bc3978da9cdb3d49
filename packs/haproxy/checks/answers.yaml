summary: HAProxy availability
if_group: haproxy
if: "not is_missing({{collector.haproxy.limited}}) or {{collector.haproxy.available}} >= 0"
interval: 10s
variables:
  status: >-
    'HAProxy is up, %s open connections' % {{collector.haproxy.connections}}
    if is_missing({{collector.haproxy.limited}}) else 'HAProxy is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.haproxy.limited}}) and {{collector.haproxy.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "HAProxy is not responding: {{collector.haproxy.problem}}"
# A restart must not alert.
attempts: 3
traits:
  names_subject: true
