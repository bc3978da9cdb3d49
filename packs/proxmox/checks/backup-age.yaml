summary: Guests whose scheduled backup is late, deleted or damaged
if_group: proxmox
if: "{{collector.proxmox.available}} == 1"
interval: 30s
for_each: "{{collector.proxmox.findings.backup_age}}"
skip_if: "{{item.state}} == 'skipped'"
warning_if: "{{item.state}} == 'warning'"
unknown_if: "{{item.state}} == 'unknown'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
unknown_output: "{{item.text}}"
when_missing: keep
forget_if: "'backup_age' not in {{collector.proxmox.incomplete}}"
