name: grafana
version: 1.0.0
summary: Registers OpsBro as a data source in Grafana.
topics: [metrology]
keywords: [grafana, data source, dashboards, connector]
