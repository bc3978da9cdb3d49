summary: Failed systemd units
if: "{{collector.hypervisor.container}} == 'none' and {{collector.systemd_units.running}} >= 0"
interval: 30s
for_each: "{{collector.systemd_units.failures}}"
skip_if: "is_missing({{item.cause}})"
warning_if: "{{item.cause}} != ''"
warning_output: "{{item.name}} failed: {{item.cause}}"
when_missing: ok
missing_output: "{{item.name}} is no longer in the failed state"
# A reboot or reset-failed clears the failed state without running the unit.
forget_if: >-
  {{item.name}} in {{parameters.units_ignored}}
  or (({{item.boot}} != {{collector.systemd_units.boot}} or not is_missing({{item.daemon}}))
  and {{item.name}} not in {{collector.systemd_units.running_services}})
attempts: 2
traits:
  item_kind: unit
