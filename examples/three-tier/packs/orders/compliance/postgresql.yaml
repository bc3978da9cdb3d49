summary: PostgreSQL and its firewall
if: "is_in_group('db')"
mode: enforce
rules:
  - package: { packages: [postgresql, nftables] }
  - name: Port
    file-line:
      file: /etc/postgresql/17/main/postgresql.conf
      match: ^port =
      line: port = {{parameters.db_port}}
    post_commands: [systemctl restart postgresql@17-main]
    # The rules of database.yaml need the new port, so this restart does not wait for them.
    independent: true
  - name: Running
    service: { service: postgresql@17-main, running: true }
  - name: Firewall at boot
    service: { service: nftables, running: true, enabled: true }
