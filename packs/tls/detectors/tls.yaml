summary: TLS probes are configured
if: "len({{parameters.targets}}) > 0"
groups: [tls-probe]
interval: 30s
