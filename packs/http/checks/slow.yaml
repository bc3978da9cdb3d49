summary: Target response time
if: "len({{parameters.targets}}) > 0"
interval: 30s
variables:
  slow: "string_join({{collector.http.slow}}, '; ')"
warning_if: "len({{collector.http.slow}}) > 0"
ok_output: "no slow targets"
warning_output: "slow: {{variables.slow}}"
# Alert only after several consecutive slow responses.
attempts: 4
