summary: Crashed, unhealthy and restarting containers
if_group: docker
if: "{{collector.docker.available}} == 1 or not is_missing({{collector.docker.monitored}})"
interval: 30s
for_each: "{{collector.docker.monitored}}"
skip_if: "{{item.state}} == 'skipped' or ({{item.is_forgettable}} and not {{item.remembered}})"
# A condition that reads item.remembered lets an operator forget a failed container.
critical_if: "{{item.state}} == 'critical' and ({{item.remembered}} or not {{item.is_forgettable}})"
warning_if: "{{item.state}} == 'warning'"
ok_output: "container {{item.name}} {{item.text}}"
warning_output: "container {{item.name}} {{item.text}}"
critical_output: "container {{item.name}} {{item.text}}"
remember_if: "not {{item.is_forgettable}}"
attempts: 3
traits:
  item_kind: container
reason_code: "{{item.reason_code}}"
explained_by:
  - check: docker.answers
