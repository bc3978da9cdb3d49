summary: New ways to become root
if: "len({{collector.privileges.changes}}) > 0"
interval: 30s
for_each: "{{collector.privileges.changes}}"
warning_if: "'parent_item' in {{item.value}}"
ok_output: "new grants of root access are monitored"
warning_output: "new privilege: {{item.text}}.\nIf it is intended, select Forget, or run on the host: opsbro monitoring forget {{item.name}}"
missing_output: "the new privilege {{item.name}} was revoked"
attempts: 2
traits:
  # A change that grants access on purpose has not broken the host.
  gates_changes: false
