summary: MariaDB or MySQL availability
if_group: mysql
interval: 10s
critical_if: "{{collector.mysql.available}} == 0"
ok_output: "{{collector.mysql.product}} {{collector.mysql.version}} responded in {{collector.mysql.latency_ms}} ms"
critical_output: "the server is not responding: {{collector.mysql.problem}}"
attempts: 2
