summary: Container memory usage
if_group: docker
if: "len({{collector.docker.containers}}) > 0"
interval: 30s
for_each: "{{collector.docker.containers}}"
variables:
  used: "{{item.memory_used_percent||0}}"
  shown: "'%.0f' % {{variables.used}}"
skip_if: "is_missing({{item.memory_bytes}})"
warning_if: "{{variables.used}} >= {{parameters.memory_warning}}"
ok_output: "container {{item.name}} is not near a memory limit"
warning_output: "container {{item.name}} uses {{variables.shown}} % of its memory limit; at 100 % it is OOM-killed"
attempts: 4
traits:
  item_kind: container
