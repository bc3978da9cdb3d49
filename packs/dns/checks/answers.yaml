summary: Target availability
if: "len({{parameters.targets}}) > 0"
interval: 30s
variables:
  down: "string_join({{collector.dns.down}}, '; ')"
critical_if: "len({{collector.dns.down}}) > 0"
ok_output: "all targets are up"
critical_output: "down: {{variables.down}}"
attempts: 2
