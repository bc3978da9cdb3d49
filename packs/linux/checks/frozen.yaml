summary: Services that are suspended or do not accept connections
if: "len({{collector.frozen_services.findings}}) >= 0"
interval: 30s
for_each: "{{collector.frozen_services.findings}}"
critical_if: "{{item.state}} == 'critical'"
warning_if: "{{item.state}} == 'warning'"
warning_output: "{{item.text}}"
critical_output: "{{item.text}}"
when_missing: ok
missing_output: "{{item.name}} is no longer frozen"
forget_if: >-
  {{item.name}} in {{parameters.units_ignored}}
  or ({{item.name}}[-8:] == '.service' and {{item.name}} not in {{collector.systemd_units.running_services}})
# A backup may suspend a service for a moment.
attempts: 2
traits:
  item_kind: unit
  explains_probes: [http-timeout]
