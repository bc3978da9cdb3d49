name: website
version: 1.0.0
summary: nginx with TLS behind HAProxy, two admins and a nightly job.
