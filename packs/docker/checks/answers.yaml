summary: Docker engine availability
if_group: docker
if: "not is_missing({{collector.docker.limited}}) or {{collector.docker.available}} >= 0"
interval: 30s
variables:
  status: >-
    'the Docker engine is up, %s containers running' % {{collector.docker.states.running}}
    if is_missing({{collector.docker.limited}}) else 'the Docker engine is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.docker.limited}}) and {{collector.docker.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "the Docker engine is not responding: {{collector.docker.problem}}"
attempts: 2
