summary: TLS handshake status
if: "len({{parameters.targets}}) > 0"
interval: 5m
for_each: "{{collector.tls.availability}}"
critical_if: "{{item.state}} == 'critical'"
ok_output: "{{item.text}}"
critical_output: "{{item.text}}"
attempts: 2
