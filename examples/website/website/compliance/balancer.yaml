summary: Load balancer
if: is_in_group('balancer')
mode: enforce
after: [packages]
rules:
  - service: { service: haproxy, running: true, enabled: true }
