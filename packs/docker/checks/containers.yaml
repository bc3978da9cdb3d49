summary: Missing, unhealthy and restarting containers
if_group: docker
if: "{{collector.docker.available}} == 1"
interval: 30s
for_each: "{{collector.docker.active}}"
variables:
  health: "'none' if is_missing({{item.health}}) else {{item.health}}"
  restarting: "{{item.name}} in {{collector.docker.restarting}}"
skip_if: "({{variables.health}} == 'starting' or {{item.name}} in {{collector.docker.restarted}}) and not {{variables.restarting}}"
critical_if: "{{variables.health}} == 'unhealthy'"
warning_if: "{{variables.restarting}}"
ok_output: "container {{item.name}} is running"
warning_output: "container {{item.name}} is in a restart loop; see docker logs"
critical_output: "container {{item.name}} is unhealthy; see docker inspect"
when_missing: critical
remember_if: >-
  {{item.kind}} == 'supervised'
  or ({{item.kind}} == 'manual' and ({{item.initial}} or {{item.seen_seconds}} >= 3600))
missing_output: "container {{item.name}} is not running"
# A deployment replaced it under a new name, or the engine was uninstalled.
forget_if: "{{item.family}} in {{collector.docker.active.*.family}} or is_missing({{collector.docker.available}})"
attempts: 3
