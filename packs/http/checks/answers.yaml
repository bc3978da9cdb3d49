summary: Target availability
if: "len({{parameters.targets}}) > 0"
interval: 30s
variables:
  down: "string_join({{collector.http.down}}, '; ')"
critical_if: "len({{collector.http.down}}) > 0"
ok_output: "all targets are up"
critical_output: "down: {{variables.down}}"
attempts: 2
