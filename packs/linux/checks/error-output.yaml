summary: Error messages of each service, compared with their usual rate
if: "len({{collector.error_output.units}}) >= 0"
interval: 2m
for_each: "{{collector.error_output.units}}"
skip_if: "is_missing({{item.per_minute}})"
variables:
  errors: >-
    compare_with_history('errors', {{item.per_minute}}, 'above', unit='a minute', minutes=7,
    factor={{parameters.error_output_factor}}, margin={{parameters.error_output_min}})
warning_if: "{{variables.errors.unusual}}"
ok_output: "{{item.name}} {{variables.errors.text}}"
warning_output: "{{item.name}} logs far more {{variables.errors.text}}; see {{item.source}}"
traits:
  names_subject: true
  gates_changes: false
# A service also logs errors when another one that it uses fails.
explained_by:
  - check: linux.error-output
  - check: linux.services
  - check: linux.failed-units
  - check: linux.crash-loops
  - { check: linux.frozen, critical: true }
  - { check: linux.disks, critical: true }
  - { check: linux.timer-run-time, same_item: true }
  - check: webserver.errors
  - check: webserver.success-ratio
  - check: nginx.answers
  - check: apache.answers
  - check: haproxy.servers
  - check: mysql.answers
  - check: postgresql.answers
  - check: redis.answers
  - check: rabbitmq.answers
  - check: mongodb.answers
  - check: reachability.mysql
  - check: reachability.postgresql
  - check: reachability.redis
