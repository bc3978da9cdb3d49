summary: Hyper-V guest
if: "{{collector.hypervisor.hypervisor}} == 'hyper-v'"
groups: [hyperv]
interval: 5m
