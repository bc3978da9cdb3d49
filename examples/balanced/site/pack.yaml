name: site
version: 1.0.0
summary: Web servers behind HAProxy.
