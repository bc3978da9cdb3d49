summary: The host has disks with SMART
if: "{{collector.smart.count}} > 0"
groups: [smart]
interval: 5m
