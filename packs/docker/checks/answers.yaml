summary: Container engine availability
if_group: docker
if: >-
  not is_missing({{collector.docker.limited}}) or ({{collector.docker.available}} >= 0
  and (is_missing({{collector.docker.engine}}) or {{collector.docker.engine}} != 'none'))
interval: 30s
variables:
  engine: "'Docker' if is_missing({{collector.docker.engine}}) else {{collector.docker.engine}}"
  status: >-
    'is up, %s containers running' % {{collector.docker.states.running}}
    if is_missing({{collector.docker.limited}}) else 'is up; its metrics need set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.docker.limited}}) and {{collector.docker.available}} == 0"
ok_output: "the {{variables.engine}} engine {{variables.status}}"
critical_output: "the {{variables.engine}} engine is not responding: {{collector.docker.problem}}"
attempts: 2
traits:
  names_subject: true
  explains_unknown: [engine-down]
