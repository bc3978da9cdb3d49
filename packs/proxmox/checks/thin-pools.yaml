summary: Data and metadata usage of LVM thin pools
if_group: proxmox
if: "{{collector.proxmox.available}} == 1"
interval: 30s
for_each: "{{collector.proxmox.findings.thin_pools}}"
variables:
  percent: "-1 if is_missing({{item.percent}}) else {{item.percent}}"
critical_if: "{{variables.percent}} >= {{parameters.storage_critical}}"
warning_if: "{{variables.percent}} >= {{parameters.storage_warning}}"
unknown_if: "{{item.state}} == 'unknown'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}} (threshold {{parameters.storage_warning}} %)"
critical_output: "{{item.text}} (threshold {{parameters.storage_critical}} %)"
unknown_output: "{{item.text}}"
when_missing: keep
forget_if: "'thin_pools' not in {{collector.proxmox.incomplete}}"
attempts: 2
