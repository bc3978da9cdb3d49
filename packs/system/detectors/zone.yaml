summary: The zone of the node, such as zone::lan
if: "{{configuration.zone}} != ''"
groups: ["zone::{{configuration.zone}}"]
interval: 10s
