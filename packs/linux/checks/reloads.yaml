summary: Failed reloads and invalid unit files
if: "{{collector.systemd_units.running}} >= 0"
interval: 30s
for_each: "{{collector.systemd_units.reloads}}"
skip_if: "is_missing({{item.cause}})"
warning_if: "{{item.cause}} != ''"
warning_output: "{{item.name}} {{item.cause}}"
when_missing: ok
missing_output: "{{item.name}} has loaded its configuration"
forget_if: >-
  {{item.name}} in {{parameters.units_ignored}}
  or (not is_missing({{item.daemon}}) and {{item.name}} not in {{collector.systemd_units.active_services}})
# A typo that is corrected at once must not alert.
attempts: 3
