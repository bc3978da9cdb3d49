summary: A NUT server is running or remembered
if: "not is_missing({{collector.nut}})"
groups: [nut]
interval: 30s
