summary: Proxmox storage availability and usage
if_group: proxmox
if: "{{collector.proxmox.available}} == 1"
interval: 30s
for_each: "{{collector.proxmox.findings.storage}}"
variables:
  percent: "-1 if is_missing({{item.percent}}) else {{item.percent}}"
  limit: "'' if is_missing({{item.percent}}) else ' (threshold %s %%)' % {{parameters.storage_critical}}"
critical_if: "{{item.state}} == 'critical' or {{variables.percent}} >= {{parameters.storage_critical}}"
warning_if: "{{variables.percent}} >= {{parameters.storage_warning}}"
unknown_if: "{{item.state}} == 'unknown'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}} (threshold {{parameters.storage_warning}} %)"
critical_output: "{{item.text}}{{variables.limit}}"
unknown_output: "{{item.text}}"
when_missing: keep
forget_if: "'storage' not in {{collector.proxmox.incomplete}}"
# After a start, pvestatd reports storage later than the node.
attempts: 4
