summary: Status of custom metric programs
if: "len({{parameters.programs}}) > 0"
interval: 60s
for_each: "{{collector.programs.results}}"
warning_if: "{{item.state}} == 'warning'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
attempts: 2
