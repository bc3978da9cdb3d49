title: Proxmox VE
if_group: proxmox
panels:
  - title: Guests
    series:
      - { metric: proxmox.guest_count, name: total }
      - { metric: proxmox.running, name: running }
  - title: CPU by guest
    series:
      - metric: proxmox.guests.cpu_percent
  - title: Memory by guest, including cache
    series:
      - metric: proxmox.guests.memory_used
  - title: Usage by storage
    series:
      - metric: proxmox.storage.used_percent
  - title: Metadata usage by thin pool
    series:
      - metric: proxmox.thin_pools.metadata_percent
