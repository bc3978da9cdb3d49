summary: The running application
if: "is_in_group('app')"
mode: enforce
after: [release, generators.connection]
rules:
  # One host runs it for each release. The others wait, so none starts a release before it.
  - name: Migration
    command:
      once_per_zone: "{{parameters.release}}"
      user: orders
      environment: { PGSERVICEFILE: /etc/orders.conf }
      run: /opt/orders/releases/{{parameters.release}}/migrate
  - name: Current release
    symlink: { link: /opt/orders/current, target: "releases/{{parameters.release}}" }
    post_commands: [systemctl restart orders]
  - service: { service: orders, running: true, enabled: true }
  - name: Old releases
    directory: { directory: /opt/orders/releases, keep_newest: 3 }
