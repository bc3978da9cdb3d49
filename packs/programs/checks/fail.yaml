summary: Status of custom metric programs
if: "len({{parameters.programs}}) > 0"
interval: 60s
variables:
  failed: "string_join({{collector.programs.failed}}, '; ')"
warning_if: "len({{collector.programs.failed}}) > 0"
ok_output: "all programs returned metrics"
warning_output: "{{variables.failed}}"
attempts: 2
