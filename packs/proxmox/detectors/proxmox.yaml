summary: Proxmox VE is running, remembered or enabled at boot
if: "not is_missing({{collector.proxmox}})"
groups: [proxmox]
interval: 30s
