summary: Cluster members and network partitions
if_group: rabbitmq
if: "{{collector.rabbitmq.partitions}} >= 0"
interval: 30s
for_each: "{{collector.rabbitmq.members}}"
critical_if: "{{item.state}} == 'critical'"
ok_output: "{{item.text}}"
critical_output: "{{item.text}}"
attempts: 2
