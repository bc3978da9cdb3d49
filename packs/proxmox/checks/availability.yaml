summary: Proxmox VE availability
if_group: proxmox
if: "not is_missing({{collector.proxmox.limited}}) or {{collector.proxmox.available}} >= 0"
interval: 30s
variables:
  status: >-
    'the Proxmox VE API responded in %s ms' % {{collector.proxmox.latency_ms}}
    if is_missing({{collector.proxmox.limited}}) else 'Proxmox VE is up; monitoring its guests and backups needs set-up: see opsbro collectors state'
critical_if: "is_missing({{collector.proxmox.limited}}) and {{collector.proxmox.available}} == 0"
ok_output: "{{variables.status}}"
critical_output: "Proxmox VE is not responding: {{collector.proxmox.problem}}"
# An upgrade restarts the API.
attempts: 4
traits:
  names_subject: true
