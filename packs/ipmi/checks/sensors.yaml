summary: IPMI hardware sensors
if_group: ipmi
interval: 60s
variables:
  problems: "string_join({{collector.ipmi.failures}} + {{collector.ipmi.warnings}}, '; ')"
critical_if: "len({{collector.ipmi.failures}}) > 0"
warning_if: "len({{collector.ipmi.warnings}}) > 0"
ok_output: "no fault in {{collector.ipmi.count}} sensors"
warning_output: "{{variables.problems}}"
critical_output: "{{variables.problems}}"
