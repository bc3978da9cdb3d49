summary: Services that should be running
if: "{{collector.systemd_units.running}} >= 0"
interval: 30s
for_each: "{{collector.systemd_units.daemons}}"
variables:
  cause: "': ' + {{collector.systemd_units.causes}}[{{item.name}}] if {{item.name}} in {{collector.systemd_units.causes}} else ''"
  is_declared: "{{item.name}} in {{collector.systemd_units.declared_services}}"
  advice: >-
    '; it is still enabled, but its unit file was deleted' if {{item.name}} in {{collector.systemd_units.deleted_units}}
    else ('' if {{variables.is_declared}}
    else '. It is not enabled; if it is no longer needed, select Forget, or run: opsbro monitoring forget ' + {{item.name}})
skip_if: "not is_missing({{item.starting}})"
# Only the absence of a service is a problem.
critical_if: "False"
ok_output: "{{item.name}} is running"
when_missing: critical
missing_warning_if: "not {{variables.is_declared}}"
missing_output: "{{item.name}} is not running{{variables.cause}}{{variables.advice}}"
# Some enabled services do their work at boot and exit.
remember_if: >-
  {{item.kind}} == 'supervised'
  or (({{item.seen_seconds}} >= 20 or not is_missing({{item.established}}))
  and ({{item.kind}} == 'enabled' or {{item.initial}}))
  or {{item.seen_seconds}} >= 60 * {{parameters.service_learn_minutes}}
# It is ignored, was uninstalled, was stopped and disabled, or was not meant to outlast a reboot.
forget_if: >-
  {{item.name}} in {{parameters.units_ignored}}
  or (not {{variables.is_declared}} and (
  not file_exists({{item.path}})
  or ({{item.kind}} != 'manual' and is_missing({{item.generated}}) and {{item.boot}} == {{collector.systemd_units.boot}})
  or (not is_missing({{item.until_reboot}}) and {{item.boot}} != {{collector.systemd_units.boot}})))
attempts: 2
traits:
  item_kind: unit
