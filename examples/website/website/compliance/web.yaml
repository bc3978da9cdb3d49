summary: Web server
if: is_in_group('web')
mode: enforce
after: [packages]
rules:
  - name: Home page
    file-content: { file: /var/www/html/index.html, content: "It works.\n", permissions: "644" }
  - directory: { directory: /etc/systemd/system/nginx.service.d }
  - name: Verified reload
    file-content:
      file: /etc/systemd/system/nginx.service.d/reload.conf
      content: |
        [Service]
        ExecReload=
        ExecReload=sh -c 'old=$(pgrep -nP $MAINPID); nginx -s reload && for i in $(seq 20); do \
          sleep .5; [ "$(pgrep -nP $MAINPID)" != "$old" ] && exit; done'
    post_commands: [systemctl daemon-reload]
  - name: No default site
    symlink: { link: /etc/nginx/sites-enabled/default, present: false }
    post_commands: [systemctl reload nginx]
  - name: TLS key
    file-content: { file: /etc/nginx/website.pem, content: "{{parameters.tls_pem}}\n" }
    post_commands: [systemctl reload nginx]
  - service: { service: nginx, running: true, enabled: true }
