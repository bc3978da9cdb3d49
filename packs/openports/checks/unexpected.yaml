summary: Unexpected open ports
if: "len({{parameters.allowed}}) > 0"
interval: 60s
for_each: "{{collector.openports.unexpected_ports}}"
warning_if: "True"
warning_output: "unexpected open port {{item.name}} of {{item.process}}"
when_missing: ok
missing_output: "port {{item.name}} is closed or allowed"
