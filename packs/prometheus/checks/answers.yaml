summary: Exporter availability
if: "len({{parameters.targets}}) > 0"
interval: 30s
variables:
  down: "string_join({{collector.prometheus.down}}, '; ')"
critical_if: "len({{collector.prometheus.down}}) > 0"
ok_output: "all exporters are up"
critical_output: "down: {{variables.down}}"
attempts: 2
