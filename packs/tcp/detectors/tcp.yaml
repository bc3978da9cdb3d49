summary: TCP probes are configured
if: "len({{parameters.targets}}) > 0"
groups: [tcp-probe]
interval: 30s
