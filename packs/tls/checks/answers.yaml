summary: TLS handshake status
if: "len({{parameters.targets}}) > 0"
interval: 5m
variables:
  down: "string_join({{collector.tls.down}}, '; ')"
critical_if: "len({{collector.tls.down}}) > 0"
ok_output: "all TLS handshakes succeeded"
critical_output: "down: {{variables.down}}"
attempts: 2
