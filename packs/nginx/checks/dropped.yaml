summary: Connections dropped by nginx
if_group: nginx
if: "{{collector.nginx.available}} == 1"
interval: 10s
# A rate requires two readings.
unknown_if_missing: false
variables:
  shown: "'%.1f' % {{collector.nginx.dropped_per_second}}"
warning_if: "{{collector.nginx.dropped_per_second}} > 0"
ok_output: "nginx is not dropping connections"
warning_output: "nginx is dropping {{variables.shown}} connections per second: raise worker_connections in /etc/nginx/nginx.conf"
for: 1m
traits:
  names_subject: true
