summary: Application container, such as docker-container
if: "{{collector.hypervisor.container}} in ('docker', 'podman', 'kubernetes')"
groups: [container, "{{collector.hypervisor.container}}-container"]
interval: 5m
