name: haproxy
version: 1.0.0
summary: HAProxy availability, backend server status and traffic.
topics: [monitoring, metrology]
keywords: [haproxy, proxy, load balancer, http, tcp]
service:
  check: answers
  units: [haproxy]
  programs: [haproxy]
  port: [80, 443]
  probe: { http: [80, 8080], https: [443, 8443] }
