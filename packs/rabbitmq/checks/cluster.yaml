summary: Cluster members and network partitions
if_group: rabbitmq
if: "{{collector.rabbitmq.partitions}} >= 0"
interval: 30s
variables:
  down: "string_join({{collector.rabbitmq.members_down}}, ', ') or 'none'"
# Only Mnesia reports partitions. With Khepri, a partitioned member appears as not running.
critical_if: "{{collector.rabbitmq.partitions}} > 0 or len({{collector.rabbitmq.members_down}}) > 0"
ok_output: "no network partitions"
critical_output: "stopped or unreachable: {{variables.down}}; partitioned from {{collector.rabbitmq.partitions}} members; see rabbitmqctl cluster_status"
attempts: 2
