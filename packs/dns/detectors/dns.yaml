summary: DNS probes are configured
if: "len({{parameters.targets}}) > 0"
groups: [dns-probe]
interval: 30s
