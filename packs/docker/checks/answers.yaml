summary: Docker engine availability
if_group: docker
if: "{{collector.docker.available}} >= 0"
interval: 30s
critical_if: "{{collector.docker.available}} == 0"
ok_output: "the engine is up, {{collector.docker.states.running}} containers running"
critical_output: "the Docker engine is not responding: {{collector.docker.problem}}"
attempts: 2
