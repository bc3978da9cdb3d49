summary: SMART disk health
if: "{{collector.smart.count}} > 0"
interval: 60s
variables:
  problems: "string_join({{collector.smart.failures}} + {{collector.smart.warnings}}, '; ')"
critical_if: "len({{collector.smart.failures}}) > 0"
warning_if: "len({{collector.smart.warnings}}) > 0"
ok_output: "healthy disks: {{collector.smart.count}}"
warning_output: "{{variables.problems}}"
critical_output: "{{variables.problems}}"
