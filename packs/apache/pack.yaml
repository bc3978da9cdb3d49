name: apache
version: 1.0.0
summary: Apache availability, requests and worker usage.
topics: [monitoring, metrology]
keywords: [apache, httpd, web, http, server status]
service:
  check: answers
  units: [apache2, httpd]
  programs: [apache2, httpd]
  port: [80, 443]
  probe: { http: [80, 8080], https: [443, 8443] }
