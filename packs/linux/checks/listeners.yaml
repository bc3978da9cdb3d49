summary: Ports that running services should listen on
if: "len({{collector.service_parts.listeners}}) >= 0"
interval: 60s
for_each: "{{collector.service_parts.listeners}}"
variables:
  problem: "{{collector.service_parts.missing}}[{{item.name}}] if {{item.name}} in {{collector.service_parts.missing}} else ''"
skip_if: "not is_missing({{item.paused}})"
# Only the absence of a port is a problem.
warning_if: "False"
ok_output: "{{item.text}}"
when_missing: warning
missing_output: "{{variables.problem}}. If it is no longer needed, select Forget"
remember_if: "{{item.learned}}"
# It was disabled, uninstalled or replaced.
forget_if: "{{variables.problem}} == ''"
attempts: 2
traits:
  names_subject: true
  gates_changes: false
  explains_probes: [not-listening]
