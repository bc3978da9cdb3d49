summary: HAProxy connection usage
if_group: haproxy
if: "{{collector.haproxy.available}} == 1"
interval: 10s
variables:
  used: "{{collector.haproxy.connections_used_percent}}"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.connections_critical}}"
warning_if: "{{variables.used}} >= {{parameters.connections_warning}}"
recover_if: "{{variables.used}} < {{parameters.connections_warning}} - 5"
ok_output: "{{variables.shown}} % of HAProxy connections are in use"
warning_output: "{{variables.shown}} % of HAProxy connections are in use (threshold {{parameters.connections_warning}} %): raise maxconn in /etc/haproxy/haproxy.cfg"
critical_output: "{{variables.shown}} % of HAProxy connections are in use (threshold {{parameters.connections_critical}} %): raise maxconn in /etc/haproxy/haproxy.cfg"
attempts: 3
traits:
  names_subject: true
