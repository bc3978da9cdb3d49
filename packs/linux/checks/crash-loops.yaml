summary: Crash-looping systemd services
if: "{{collector.hypervisor.container}} == 'none' and {{collector.systemd_units.running}} >= 0"
interval: 30s
for_each: "{{collector.systemd_units.loops}}"
skip_if: "is_missing({{item.cause}}) and is_missing({{item.doubt}})"
critical_if: "not is_missing({{item.cause}}) and {{item.cause}} != ''"
unknown_if: "not is_missing({{item.doubt}})"
unknown_output: "{{item.name}} is restarting repeatedly, and it is unknown whether it crashes: {{item.doubt}}"
critical_output: "{{item.name}} is restarting repeatedly: {{item.cause}}"
when_missing: ok
missing_output: "{{item.name}} is running, with no further automatic restart so far"
forget_if: "{{item.name}} in {{parameters.units_ignored}} or {{item.name}} not in {{collector.systemd_units.running_services}}"
traits:
  item_kind: unit
