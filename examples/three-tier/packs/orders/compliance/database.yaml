summary: The role and database of the application
if: "is_in_group('db')"
mode: enforce
after: [postgresql, generators.logins, generators.firewall]
rules:
  # The probe logs in as the application does, so it notices a password that was changed by hand.
  - name: Role
    command:
      user: postgres
      environment: { PGPORT: "{{parameters.db_port}}", PGPASSWORD: "{{parameters.db_password}}" }
      probe: psql -Xw -h 127.0.0.1 -U orders -d postgres -c ""
      run: psql -Xq -v ON_ERROR_STOP=1
      stdin: |
        \getenv password PGPASSWORD
        SET log_min_error_statement = panic;
        SELECT 'CREATE ROLE orders' WHERE to_regrole('orders') IS NULL \gexec
        ALTER ROLE orders LOGIN PASSWORD :'password' VALID UNTIL 'infinity';
  - name: Database
    command:
      user: postgres
      environment: { PGPORT: "{{parameters.db_port}}" }
      probe: psql -XAt -c "SELECT datdba::regrole FROM pg_database WHERE datname = 'orders'"
      probe_output: orders
      run: psql -Xq -v ON_ERROR_STOP=1
      stdin: |
        SELECT 'CREATE DATABASE orders' WHERE 'orders' NOT IN (SELECT datname FROM pg_database) \gexec
        ALTER DATABASE orders OWNER TO orders;
  # Last, because the application hosts find the database as soon as it listens on the network.
  - name: Listen on the network
    file-content:
      file: /etc/postgresql/17/main/conf.d/orders.conf
      content: "listen_addresses = '*'\n"
    post_commands: [systemctl restart postgresql@17-main]
