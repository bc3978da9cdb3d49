summary: Pending security updates
# Containers and other systems without installed kernels are updated by rebuilding their image.
# While the lists need set-up, linux.package-lists reports that, and only known updates count.
if: >-
  ({{collector.package_updates.pending}} >= 0 or {{collector.package_updates.incomplete}})
  and not is_missing({{collector.reboot.reasons}})
  and (is_missing({{collector.package_updates.needs_setup}})
  or ({{collector.package_updates.pending}} if is_missing({{collector.package_updates.security}}) else {{collector.package_updates.security}}) > 0)
interval: 5m
variables:
  # Where security updates are not identified, every update counts.
  due: "{{collector.package_updates.pending}} if is_missing({{collector.package_updates.security}}) else {{collector.package_updates.security}}"
  note: "'' if is_missing({{collector.package_updates.incomplete}}) else '; some package lists are unreadable, refresh them'"
  held: "'' if is_missing({{collector.package_updates.held_security}}) else '; held: ' + string_join({{collector.package_updates.held_security}}, ', ')"
warning_if: "{{variables.due}} > 0 or ({{variables.due}} == 0 and {{variables.note}} != '')"
unknown_if: "not is_missing({{collector.package_updates.uncertainty}})"
ok_output: "no security updates in the cached package lists"
warning_output: "{{variables.due}} of {{collector.package_updates.pending}} pending updates may affect security{{variables.held}}{{variables.note}}"
unknown_output: "{{collector.package_updates.uncertainty}}"
# Allow time for automatic updates.
for: 24h
traits:
  names_subject: true
  gates_changes: false
  resolved_by: update
