summary: Galera node readiness
if_group: mysql
if: "{{collector.mysql.wsrep_ready}} >= 0"
interval: 10s
critical_if: "{{collector.mysql.wsrep_ready}} == 0"
ok_output: "the Galera node is ready, with {{collector.mysql.wsrep_cluster_size}} members"
critical_output: "the Galera node is not ready: it is disconnected from its cluster or has lost quorum, and rejects queries"
attempts: 3
traits:
  names_subject: true
