summary: Virtual machine on any hypervisor, excluding containers
if: "{{collector.hypervisor.hypervisor}} != 'none' and {{collector.hypervisor.container}} == 'none'"
groups: [virtual-machine]
interval: 5m
