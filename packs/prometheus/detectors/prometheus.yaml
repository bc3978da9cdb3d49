summary: Prometheus scrape targets are configured
if: "len({{parameters.targets}}) > 0"
groups: [prometheus-scrape]
interval: 30s
