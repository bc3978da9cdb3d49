global
  stats socket /run/haproxy/admin.sock mode 660 level admin expose-fd listeners
defaults
  mode http
  timeout connect 2s
  timeout client 30s
  timeout server 30s
listen site
  bind *:8080
{% for member in ok_nodes('web') %}
  server {{ member.name }} {{ member.addr }}:80
{% endfor %}
