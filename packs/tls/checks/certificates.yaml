summary: Certificate trust, host name and expiry
if: "len({{parameters.targets}}) > 0"
interval: 5m
for_each: "{{collector.tls.certificates}}"
skip_if: "{{item.state}} == 'skipped'"
critical_if: "{{item.state}} == 'critical'"
warning_if: "{{item.state}} == 'warning'"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}"
critical_output: "{{item.text}}"
attempts: 2
