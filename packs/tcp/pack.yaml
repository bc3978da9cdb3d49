name: tcp
version: 1.0.0
summary: TCP port availability and connect time, probed from this host.
topics: [monitoring, metrology]
keywords: [tcp, port, probe, connect, latency]
