name: graphite
version: 1.0.0
summary: Receives Graphite plaintext metrics over TCP and UDP.
topics: [metrology]
keywords: [graphite, carbon, metrics, listener, plaintext]
