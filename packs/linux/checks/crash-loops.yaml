summary: Crash-looping systemd services
if: "{{collector.hypervisor.container}} == 'none' and {{collector.systemd_units.running}} >= 0"
interval: 30s
for_each: "{{collector.systemd_units.loops}}"
skip_if: "is_missing({{item.cause}})"
critical_if: "{{item.cause}} != ''"
critical_output: "{{item.name}} is restarting repeatedly: {{item.cause}}"
when_missing: ok
missing_output: "{{item.name}} is running, with no further automatic restart so far"
forget_if: "{{item.name}} in {{parameters.units_ignored}} or {{item.name}} not in {{collector.systemd_units.running_services}}"
traits:
  item_kind: unit
