summary: Container memory usage
if_group: docker
if: "{{collector.docker.available}} == 1"
interval: 30s
variables:
  full: "string_join({{collector.docker.nearly_full}}, ', ')"
warning_if: "len({{collector.docker.nearly_full}}) > 0"
ok_output: "no container is near its memory limit"
warning_output: "at or above {{parameters.memory_warning}} % of the memory limit: {{variables.full}}; containers that exceed it are OOM-killed"
attempts: 4
