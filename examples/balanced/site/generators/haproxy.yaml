summary: Load balancer backends
if: is_in_group('balancer')
path: /etc/haproxy/haproxy.cfg
template: haproxy.tpl
check: [haproxy, -c, -f, "{file}"]
command: [systemctl, reload, haproxy]
