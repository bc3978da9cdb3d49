global
  user haproxy
  group haproxy
  stats socket /run/haproxy/admin.sock mode 660
defaults
  mode tcp
  timeout connect 2s
  timeout client 30s
  timeout server 30s
  option redispatch 1
listen website
  bind *:443
{% for member in ok_nodes('web') %}
  server {{ member.name }} {{ member.addr }}:{{ parameters.port }} check check-ssl verify none
{% endfor %}
