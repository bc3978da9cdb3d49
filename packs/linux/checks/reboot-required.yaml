summary: Reboot required after updates
if: "len({{collector.reboot.reasons}}) >= 0"
interval: 60s
variables:
  names: "string_join({{collector.reboot.reasons}}, ', ')"
warning_if: "len({{collector.reboot.reasons}}) > 0"
ok_output: "no reboot flag or new kernel found"
warning_output: "reboot required: {{variables.names}}"
traits:
  names_subject: true
  gates_changes: false
  resolved_by: reboot
