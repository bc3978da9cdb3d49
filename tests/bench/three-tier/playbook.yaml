# The equivalent of examples/three-tier. The database and the other hosts are built in parallel.
- hosts: all
  gather_facts: false
  strategy: free
  vars:
    db_port: 5432
    folder: /opt/orders/releases/{{ release }}
  tasks:
    - when: "'db' in group_names"
      block:
        - apt: { name: [postgresql, nftables], cache_valid_time: 3600 }
        - copy:
            dest: /etc/postgresql/17/main/conf.d/orders.conf
            content: "listen_addresses = '*'\nport = {{ db_port }}\n"
          register: settings
        - systemd: { name: postgresql@17-main, state: "{{ settings.changed | ternary('restarted', 'started') }}" }
        - template: { dest: /etc/postgresql/17/main/pg_hba.conf, src: logins.j2 }
          notify: Reload PostgreSQL
        - systemd: { name: nftables, state: started, enabled: true }
        - template: { dest: /etc/nftables.conf, src: firewall.j2, validate: nft -c -f %s }
          notify: Reload nftables
    - when: "'db' in group_names"
      become: true
      become_user: postgres
      no_log: true
      environment: { PGPORT: "{{ db_port }}", PGPASSWORD: "{{ db_password }}" }
      block:
        - command: psql -Xw -h 127.0.0.1 -U orders -d postgres -c ""
          register: login
          changed_when: false
          failed_when: false
        - when: login.rc != 0
          command:
            cmd: psql -Xq -v ON_ERROR_STOP=1
            stdin: |
              \getenv password PGPASSWORD
              SET log_min_error_statement = panic;
              SELECT 'CREATE ROLE orders' WHERE to_regrole('orders') IS NULL \gexec
              ALTER ROLE orders LOGIN PASSWORD :'password' VALID UNTIL 'infinity';
        - command: psql -XAt -c "SELECT datdba::regrole FROM pg_database WHERE datname = 'orders'"
          register: owner
          changed_when: false
        - when: owner.stdout != 'orders'
          command:
            cmd: psql -Xq -v ON_ERROR_STOP=1
            stdin: |
              SELECT 'CREATE DATABASE orders' WHERE 'orders' NOT IN (SELECT datname FROM pg_database) \gexec
              ALTER DATABASE orders OWNER TO orders;
    - when: "'app' in group_names"
      block:
        - apt: { name: [python3-psycopg2], cache_valid_time: 3600 }
        - user: { name: orders, system: true, shell: /usr/sbin/nologin, create_home: false }
        - file: { path: "{{ folder }}", state: directory, mode: "755" }
        - get_url:
            url: "{{ releases_url }}/orders-{{ release }}.tar.gz"
            checksum: sha256:{{ release_sha256 }}
            dest: "{{ folder }}/orders.tar.gz"
        - unarchive:
            src: "{{ folder }}/orders.tar.gz"
            dest: "{{ folder }}"
            remote_src: true
            extra_opts: [--strip-components=1]
        - template: { dest: /etc/orders.conf, src: connection.j2, owner: orders, mode: "600" }
        - copy:
            dest: /etc/systemd/system/orders.service
            content: |
              [Service]
              User=orders
              Environment=PGSERVICEFILE=/etc/orders.conf
              ExecStart=/opt/orders/current/serve
              Restart=on-failure
              [Install]
              WantedBy=multi-user.target
          register: unit
    - when: "'lb' in group_names"
      block:
        - apt: { name: [haproxy], cache_valid_time: 3600 }
        - template: { dest: /etc/haproxy/haproxy.cfg, src: haproxy.j2, validate: haproxy -c -f %s }
          notify: Reload HAProxy
        - systemd: { name: haproxy, state: started, enabled: true }
  handlers:
    - name: Reload PostgreSQL
      systemd: { name: postgresql@17-main, state: reloaded }
    - name: Reload nftables
      systemd: { name: nftables, state: reloaded }
    - name: Reload HAProxy
      systemd: { name: haproxy, state: reloaded }
- hosts: app
  gather_facts: false
  tasks:
    - run_once: true
      environment: { PGSERVICEFILE: /etc/orders.conf }
      shell:
        cmd: runuser -u orders /opt/orders/releases/{{ release }}/migrate && touch /opt/orders/migrated-{{ release }}
        creates: /opt/orders/migrated-{{ release }}
    - file: { path: /opt/orders/current, src: "releases/{{ release }}", state: link }
      register: link
    - systemd:
        name: orders
        state: "{{ (link.changed or unit.changed) | ternary('restarted', 'started') }}"
        enabled: true
        daemon_reload: "{{ unit.changed }}"
    - find: { paths: /opt/orders/releases, file_type: directory, excludes: "{{ release }}" }
      register: older
    - loop: "{{ (older.files | sort(attribute='mtime'))[:-2] }}"
      file: { path: "{{ item.path }}", state: absent }
