name: tls
version: 1.0.0
summary: TLS certificate trust, host name and expiry.
topics: [monitoring, metrology]
keywords: [tls, ssl, certificate, probe, expiry]
