summary: Hosting provider, such as ec2, azure or hetzner
source: hosting
if: "{{collector.hypervisor.hosting}} != 'none'"
groups: ["{{collector.hypervisor.hosting}}"]
interval: 5m
