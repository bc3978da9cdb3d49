name: nginx
version: 1.0.0
summary: Nginx availability, requests, connections and dropped connections.
topics: [monitoring, metrology]
keywords: [nginx, web, http, proxy, stub status]
service:
  check: answers
  units: [nginx]
  programs: [nginx]
  port: [80, 443]
  probe: { http: [80, 8080], https: [443, 8443] }
