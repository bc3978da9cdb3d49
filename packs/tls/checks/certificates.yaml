summary: Certificate trust, host name and expiry
if: "len({{parameters.targets}}) > 0"
interval: 5m
variables:
  bad: "string_join({{collector.tls.bad}}, '; ')"
  expiring: "string_join({{collector.tls.expiring}}, '; ')"
critical_if: "len({{collector.tls.bad}}) > 0"
warning_if: "len({{collector.tls.expiring}}) > 0"
ok_output: "all certificates are valid for at least {{parameters.warning_days}} days"
warning_output: "expiring soon: {{variables.expiring}}"
critical_output: "{{variables.bad}}"
attempts: 2
