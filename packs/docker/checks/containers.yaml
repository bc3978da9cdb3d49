summary: Crashed, unhealthy and restarting containers
if_group: docker
if: "{{collector.docker.available}} == 1 or not is_missing({{collector.docker.monitored}})"
interval: 30s
for_each: "{{collector.docker.monitored}}"
skip_if: "{{item.state}} == 'skipped' or ({{item.is_forgettable}} and not {{item.remembered}})"
critical_if: "{{item.state}} == 'critical'"
warning_if: "{{item.state}} == 'warning'"
ok_output: "container {{item.name}} {{item.text}}"
warning_output: "container {{item.name}} {{item.text}}"
critical_output: "container {{item.name}} {{item.text}}"
remember_if: "not {{item.is_forgettable}}"
attempts: 3
