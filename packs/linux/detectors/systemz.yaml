summary: z/VM guest
if: "{{collector.hypervisor.hypervisor}} == 'z/vm'"
groups: [systemz]
interval: 5m
