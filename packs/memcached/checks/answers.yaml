summary: memcached availability
if_group: memcached
interval: 10s
critical_if: "{{collector.memcached.available}} == 0"
ok_output: "memcached {{collector.memcached.version}} responded in {{collector.memcached.latency_ms}} ms"
critical_output: "memcached is not responding: {{collector.memcached.problem}}"
attempts: 2
