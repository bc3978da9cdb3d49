summary: The files of the application
if: "is_in_group('app')"
mode: enforce
rules:
  - package: { packages: [python3-psycopg2] }
  - user: { name: orders, system: true, shell: /usr/sbin/nologin }
  - name: Directories
    for_each: [/opt/orders, /opt/orders/releases, "/opt/orders/releases/{{parameters.release}}"]
    directory: { directory: "{{item.name}}", permissions: "0755" }
  - get-url:
      url: "{{parameters.releases_url}}/orders-{{parameters.release}}.tar.gz"
      sha256: "{{parameters.release_sha256}}"
      file: /opt/orders/releases/{{parameters.release}}/orders.tar.gz
  - archive:
      file: /opt/orders/releases/{{parameters.release}}/orders.tar.gz
      directory: /opt/orders/releases/{{parameters.release}}
      creates: /opt/orders/releases/{{parameters.release}}/serve
      strip_components: 1
      verify: true
  - name: Unit
    file-content:
      file: /etc/systemd/system/orders.service
      content: |
        [Service]
        User=orders
        Environment=PGSERVICEFILE=/etc/orders.conf
        ExecStart=/opt/orders/current/serve
        Restart=on-failure
        [Install]
        WantedBy=multi-user.target
    post_commands: [systemctl daemon-reload, systemctl restart orders]
