summary: Failed backups
if_group: proxmox
if: "{{collector.proxmox.available}} == 1"
interval: 30s
for_each: "{{collector.proxmox.findings.backups}}"
skip_if: "{{item.state}} == 'skipped'"
critical_if: "{{item.state}} == 'critical'"
warning_if: "{{item.state}} == 'warning'"
unknown_if: "{{item.state}} == 'unknown'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
critical_output: "{{item.text}}"
unknown_output: "{{item.text}}"
when_missing: keep
forget_if: "'backups' not in {{collector.proxmox.incomplete}}"
