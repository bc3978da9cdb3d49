summary: Entries of /etc/fstab that were never mounted, are read-only, or have another source
# A container's fstab usually comes from its image, and is not applied.
if: "{{collector.hypervisor.container}} == 'none' and len({{collector.disk_health.fstab}}) >= 0"
interval: 1m
for_each: "{{collector.disk_health.fstab}}"
variables:
  problem: >-
    'is in /etc/fstab but is not mounted' if {{item.problem}} == 'unmounted'
    else 'is mounted read-only, but is writable in /etc/fstab' if {{item.problem}} == 'read_only'
    else 'is not mounted from the source in /etc/fstab'
warning_if: "not is_missing({{item.problem}})"
ok_output: "{{item.name}} is compared with the mount table"
warning_output: "{{item.name}} {{variables.problem}}. If that is intended, select Forget, or run: opsbro monitoring forget {{item.name}}"
when_missing: ok
missing_output: "{{item.name}} is mounted as configured, or /etc/fstab no longer requires it"
# An entry is added before its mount, and network mounts are late at boot.
for: 3m
