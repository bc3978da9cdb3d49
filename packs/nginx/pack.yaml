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
