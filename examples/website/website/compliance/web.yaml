summary: Web server
if: is_in_group('web')
mode: enforce
after: [packages]
rules:
  - name: Home page
    file-content: { file: /var/www/html/index.html, content: "It works.\n", permissions: "644" }
  - name: No default site
    symlink: { link: /etc/nginx/sites-enabled/default, present: false }
    post_commands: [systemctl reload nginx]
  - name: TLS key
    file-content: { file: /etc/nginx/website.pem, content: "{{parameters.tls_pem}}\n" }
    post_commands: [systemctl reload nginx]
  - service: { service: nginx, running: true, enabled: true }
