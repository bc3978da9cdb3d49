name: prometheus
version: 1.0.0
summary: Scrapes Prometheus exporters from this host, preserving metric names and labels.
topics: [metrology, monitoring]
keywords: [prometheus, openmetrics, exporter, scrape, metrics]
