summary: Unexpected open ports
if: "len({{parameters.allowed}}) > 0"
interval: 60s
variables:
  shown: "string_join({{collector.openports.unexpected}}, ', ')"
warning_if: "len({{collector.openports.unexpected}}) > 0"
ok_output: "only allowed ports are open"
warning_output: "unexpected open ports: {{variables.shown}}"
