summary: Packages
mode: enforce
rules:
  - name: Web server
    if: is_in_group('web')
    package: { packages: [nginx, cron, sudo] }
  - name: Load balancer
    if: is_in_group('balancer')
    package: { packages: [haproxy, sudo] }
