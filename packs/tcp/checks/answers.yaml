summary: TCP port availability
if: "len({{parameters.targets}}) > 0"
interval: 30s
for_each: "{{collector.tcp.availability}}"
critical_if: "{{item.state}} == 'critical'"
ok_output: "{{item.text}}"
critical_output: "{{item.text}}"
attempts: 2
