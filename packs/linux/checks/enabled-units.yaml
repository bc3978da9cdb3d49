summary: Enabled timer, socket, path, automount and swap units
if: "{{collector.systemd_units.running}} >= 0"
interval: 30s
for_each: "{{collector.systemd_units.enabled_units}}"
variables:
  advice: "'restore its deleted unit file' if {{item.name}} in {{collector.systemd_units.deleted_units}} else 'start'"
# A unit that was never active may have an unmet condition. The failed-units check reports failures.
skip_if: "{{item.state}} != 'active' and ({{item.state}} != 'inactive' or not {{item.remembered}})"
remember_if: "{{item.state}} == 'active'"
warning_if: "{{item.remembered}} and {{item.state}} == 'inactive'"
ok_output: "{{item.name}} is active"
warning_output: "{{item.name}} is enabled but stopped; {{variables.advice}} or disable it"
# A package upgrade stops its units for a moment.
for: 90s
traits:
  item_kind: unit
