summary: Exporter availability
if: "len({{parameters.targets}}) > 0"
interval: 30s
for_each: "{{collector.prometheus.availability}}"
critical_if: "{{item.state}} == 'critical'"
ok_output: "{{item.text}}"
critical_output: "{{item.text}}"
attempts: 2
