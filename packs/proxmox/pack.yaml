name: proxmox
version: 1.0.0
summary: Proxmox VE guests, storage, thin pools, quorum, replication and backups.
topics: [automatic detection, monitoring, metrology]
keywords: [proxmox, pve, virtualisation, qemu, lxc, backup]
service:
  check: availability
  units: [pveproxy]
  programs: [pveproxy]
  port: "{{parameters.port}}"
  probe: tcp
