summary: System container, such as lxc or openvz
if: "{{collector.hypervisor.container}} not in ('none', 'docker', 'podman', 'kubernetes')"
groups: [container, "{{collector.hypervisor.container}}"]
interval: 5m
