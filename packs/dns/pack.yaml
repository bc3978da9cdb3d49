name: dns
version: 1.0.0
summary: DNS server availability, expected records and response time.
topics: [monitoring, metrology]
keywords: [dns, name, resolver, probe, latency]
