summary: TCP port availability
if: "len({{parameters.targets}}) > 0"
interval: 30s
variables:
  down: "string_join({{collector.tcp.down}}, '; ')"
critical_if: "len({{collector.tcp.down}}) > 0"
ok_output: "all targets accept connections"
critical_output: "down: {{variables.down}}"
attempts: 2
