summary: Bare-metal host, excluding containers
if: not {{collector.hypervisor.virtual}}
groups: [physical]
interval: 5m
