summary: Operating system family, such as linux
if: "{{collector.system.os.name}} != ''"
groups: ["{{collector.system.os.name}}"]
interval: 60s
