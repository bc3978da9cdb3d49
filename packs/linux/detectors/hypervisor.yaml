summary: Hypervisor, such as kvm, xen or vmware
if: "{{collector.hypervisor.hypervisor}} not in ('none', 'unknown', 'hyper-v', 'z/vm')"
groups: ["{{collector.hypervisor.hypervisor}}"]
interval: 5m
