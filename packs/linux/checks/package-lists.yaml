summary: Package lists that cannot show all security updates
# This check is never OK, so it stays a set-up task and does not notify.
if: "{{collector.package_updates.uncertainty}} != '' and not is_missing({{collector.reboot.reasons}})"
interval: 60s
warning_if: "False"
unknown_if: "True"
unknown_output: "{{collector.package_updates.uncertainty}}"
traits:
  names_subject: true
  gates_changes: false
