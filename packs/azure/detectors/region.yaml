summary: Azure region, such as azure::westeurope
source: hosting
if: "{{parameters.enabled}} and {{collector.azure.location}} != ''"
groups: ["azure::{{collector.azure.location}}"]
interval: 60s
