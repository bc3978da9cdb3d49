summary: HAProxy backend server status
if_group: haproxy
if: "{{collector.haproxy.available}} == 1"
interval: 10s
for_each: "{{collector.haproxy.findings}}"
skip_if: "{{item.state}} == 'skipped'"
critical_if: "{{item.state}} == 'critical'"
warning_if: "{{item.state}} == 'warning'"
ok_output: "HAProxy: {{item.text}}"
warning_output: "HAProxy: {{item.text}}"
critical_output: "HAProxy: {{item.text}}"
attempts: 2
explained_by:
  - { check: linux.frozen, critical: true }
traits:
  explains_probes: [http-error]
