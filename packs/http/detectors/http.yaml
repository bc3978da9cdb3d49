summary: HTTP probes are configured
if: "len({{parameters.targets}}) > 0"
groups: [http-probe]
interval: 30s
