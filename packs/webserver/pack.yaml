name: webserver
version: 1.0.0
summary: Certificate expiry and 5xx rates of a local nginx, Apache or HAProxy, and Caddy's errors, without set-up.
topics: [monitoring]
keywords: [web, http, tls, certificate, 5xx, access log]
