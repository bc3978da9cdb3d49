summary: Crashed and failed virtual machines and containers
if_group: proxmox
if: "{{collector.proxmox.available}} == 1"
interval: 30s
for_each: "{{collector.proxmox.findings.guests}}"
skip_if: "{{item.state}} == 'skipped' or ({{item.is_forgettable}} and not {{item.remembered}})"
remember_if: "not {{item.is_forgettable}}"
# A condition that reads item.remembered lets an operator forget a stopped guest.
critical_if: "{{item.state}} == 'critical' and ({{item.remembered}} or not {{item.is_forgettable}})"
warning_if: "{{item.state}} == 'warning' and ({{item.remembered}} or not {{item.is_forgettable}})"
unknown_if: "{{item.state}} == 'unknown'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
critical_output: "{{item.text}}"
unknown_output: "{{item.text}}"
when_missing: keep
forget_if: "'guests' not in {{collector.proxmox.incomplete}}"
attempts: 3
