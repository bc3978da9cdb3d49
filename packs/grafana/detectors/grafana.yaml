summary: This host registers data sources in Grafana
if: "{{parameters.url}} != ''"
groups: [grafana-connector]
interval: 30s
