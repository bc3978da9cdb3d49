summary: Virtual host
if: is_in_group('web')
after: [web]
path: /etc/nginx/conf.d/website.conf
template: nginx.tpl
command: systemctl reload nginx
