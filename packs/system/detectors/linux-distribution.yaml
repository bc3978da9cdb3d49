summary: Linux distribution, such as debian
if: "{{collector.system.os.linux.distribution}} != ''"
groups: ["{{collector.system.os.linux.distribution}}"]
interval: 60s
