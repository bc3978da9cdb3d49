summary: Guests without a backup job
if_group: proxmox
if: "{{collector.proxmox.available}} == 1"
interval: 30s
for_each: "{{collector.proxmox.findings.backup_coverage}}"
skip_if: "{{item.state}} == 'skipped'"
warning_if: "{{item.state}} == 'warning'"
unknown_if: "{{item.state}} == 'unknown'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
unknown_output: "{{item.text}}"
when_missing: keep
forget_if: "'backup_coverage' not in {{collector.proxmox.incomplete}}"
# Leaves time to add a new guest to a job.
for: 1h
