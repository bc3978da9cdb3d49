summary: Target response time
if: "len({{parameters.targets}}) > 0"
interval: 30s
for_each: "{{collector.dns.speed}}"
skip_if: "{{item.state}} == 'skipped'"
warning_if: "{{item.state}} == 'warning'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
# Alert only after several consecutive slow responses.
attempts: 4
