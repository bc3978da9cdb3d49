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
  - name: Reload test
    file-content: { file: /etc/nginx/website.curl, content: "url=https://localhost:{{parameters.port}}\n" }
    post_commands:
      - systemctl reload nginx
      - curl -fksS -m 5 --retry 2 --retry-all-errors -K /etc/nginx/website.curl
  - service: { service: nginx, running: true, enabled: true }
