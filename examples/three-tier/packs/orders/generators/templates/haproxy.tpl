global
  user haproxy
  stats socket /run/haproxy/admin.sock mode 660
listen orders
  bind *:80
  mode http
  timeout connect 5s
  timeout client 30s
  timeout server 30s
  option httpchk GET /
{% for member in service_members('orders') %}
  server {{ member.name }} {{ member.address }}:{{ member.port }} check
{% endfor %}
