summary: Pending security updates
# Containers and other systems without installed kernels are updated by rebuilding their image.
if: "({{collector.package_updates.pending}} >= 0 or {{collector.package_updates.incomplete}}) and not is_missing({{collector.reboot.reasons}})"
interval: 5m
variables:
  # Where security updates are not identified, every update counts.
  due: "{{collector.package_updates.pending}} if is_missing({{collector.package_updates.security}}) else {{collector.package_updates.security}}"
  note: "'' if is_missing({{collector.package_updates.incomplete}}) else '; some package lists are unreadable, refresh them'"
warning_if: "{{variables.due}} > 0 or ({{variables.due}} == 0 and {{variables.note}} != '')"
ok_output: "no security updates in the cached package lists"
warning_output: "{{variables.due}} of {{collector.package_updates.pending}} pending updates may affect security{{variables.note}}"
# Allow time for automatic updates.
for: 24h
