summary: Container health checks and restarts
if_group: docker
if: "{{collector.docker.available}} == 1"
interval: 30s
variables:
  unhealthy: "string_join({{collector.docker.unhealthy}}, ', ')"
  restarting: "string_join({{collector.docker.restarting}}, ', ')"
critical_if: "len({{collector.docker.unhealthy}}) > 0"
warning_if: "len({{collector.docker.restarting}}) > 0"
ok_output: "no unhealthy or restarting containers"
warning_output: "restart loop: {{variables.restarting}}; see docker logs"
critical_output: "unhealthy: {{variables.unhealthy}}; see docker inspect for health check output"
attempts: 3
