summary: Web server certificate expiry
if: "len({{collector.webserver_certificates.certificates}}) > 0"
interval: 30s
for_each: "{{collector.webserver_certificates.certificates}}"
critical_if: "{{item.days_left}} < {{parameters.critical_days}} * {{item.threshold_scale}}"
warning_if: "{{item.days_left}} < {{parameters.warning_days}} * {{item.threshold_scale}}"
unknown_if: "not {{item.readable}}"
ok_output: "{{item.server}} certificate {{item.name}} {{item.status}}"
warning_output: "{{item.server}} certificate {{item.name}} {{item.status}}"
critical_output: "{{item.server}} certificate {{item.name}} {{item.status}}"
unknown_output: "{{item.server}} certificate {{item.name}} {{item.status}}"
