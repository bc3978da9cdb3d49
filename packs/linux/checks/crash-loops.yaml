summary: Crash-looping systemd services
if: "{{collector.hypervisor.container}} == 'none' and {{collector.systemd_units.running}} >= 0"
interval: 60s
variables:
  names: "string_join({{collector.systemd_units.crash_looping}}, ', ')"
critical_if: "len({{collector.systemd_units.crash_looping}}) > 0"
ok_output: "no crash-looping services"
critical_output: "restarting repeatedly: {{variables.names}}; see journalctl -u"
