summary: MongoDB connection usage
if_group: mongodb
if: "{{collector.mongodb.connections_percent}} >= 0"
interval: 30s
variables:
  shown: "'%d of %d MongoDB connections are in use' % ({{collector.mongodb.connections}}, {{collector.mongodb.max_connections}})"
critical_if: "{{collector.mongodb.connections_percent}} >= {{parameters.connections_critical}}"
warning_if: "{{collector.mongodb.connections_percent}} >= {{parameters.connections_warning}}"
ok_output: "{{variables.shown}}"
warning_output: "{{variables.shown}} (threshold {{parameters.connections_warning}} %)"
critical_output: "{{variables.shown}} (threshold {{parameters.connections_critical}} %)"
attempts: 2
traits:
  names_subject: true
