summary: Memcached connection usage
if_group: memcached
if: "{{collector.memcached.connections_percent}} >= 0"
interval: 30s
variables:
  used: "{{collector.memcached.connections_percent}}"
  shown: "'%d of %d memcached connections' % ({{collector.memcached.curr_connections}}, {{collector.memcached.max_connections}})"
critical_if: "{{variables.used}} >= {{parameters.connections_critical}}"
warning_if: "{{variables.used}} >= {{parameters.connections_warning}}"
ok_output: "{{variables.shown}} are open"
warning_output: "{{variables.shown}} are open (threshold {{parameters.connections_warning}} %); at 100 % new connections must wait"
critical_output: "{{variables.shown}} are open (threshold {{parameters.connections_critical}} %); at 100 % new connections must wait"
attempts: 2
traits:
  names_subject: true
