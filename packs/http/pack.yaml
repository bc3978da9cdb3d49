name: http
version: 1.0.0
summary: HTTP endpoint availability and timing per phase, probed from this host.
topics: [monitoring, metrology]
keywords: [http, https, web, probe, url, latency]
