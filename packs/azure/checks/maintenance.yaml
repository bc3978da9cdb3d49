summary: Azure scheduled events
if_group: azure
if: "{{parameters.enabled}}"
interval: 30s
variables:
  events: "string_join({{collector.azure.events}}, '; ')"
critical_if: "{{collector.azure.terminating}}"
warning_if: "len({{collector.azure.events}}) > 0"
ok_output: "no Azure maintenance is scheduled"
warning_output: "Azure maintenance: {{variables.events}}"
critical_output: "Azure maintenance: {{variables.events}}"
traits:
  names_subject: true
