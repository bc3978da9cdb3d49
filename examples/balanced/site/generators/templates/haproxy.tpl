global
  stats socket /run/haproxy/admin.sock mode 660 level admin expose-fd listeners
defaults
  mode http
  timeout connect 2s
  timeout client 30s
  timeout server 30s
  retries 3
  option redispatch 1
  default-server check inter 2s fall 2 rise 2
listen site
  bind *:8080
{% set serving = ok_nodes('web') %}
{% for member in serving %}
  server {{ member.name }} {{ member.addr }}:80
{% endfor %}
{% for member in ok_nodes('opsbro::draining', 'empty') %}
{% if 'web' in member.groups and member not in serving %}
  server {{ member.name }} {{ member.addr }}:80 backup
{% endif %}
{% endfor %}
