summary: File systems remounted read-only
if: "len({{collector.disk_health.read_only}}) >= 0"
interval: 60s
variables:
  names: "string_join({{collector.disk_health.read_only}}, ', ')"
critical_if: "len({{collector.disk_health.read_only}}) > 0"
ok_output: "no file system is unexpectedly read-only"
critical_output: "read-only: {{variables.names}}; see dmesg, or set ro in /etc/fstab if intended"
