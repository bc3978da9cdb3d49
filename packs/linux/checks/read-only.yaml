summary: File systems remounted read-only
if: "len({{collector.disk_health.read_only}}) >= 0"
interval: 30s
for_each: "{{collector.disk_health.file_systems}}"
variables:
  mode: "'read-only as intended' if {{item.read_only}} else 'on a writable file system'"
critical_if: "{{item.read_only}} and ({{item.fstab}} == 'rw' or ({{item.fstab}} == '' and {{item.remembered}}))"
ok_output: "{{item.name}} is {{variables.mode}}"
critical_output: "{{item.name}} is read-only; see dmesg, or set ro in /etc/fstab if intended"
remember_if: "not {{item.read_only}}"
