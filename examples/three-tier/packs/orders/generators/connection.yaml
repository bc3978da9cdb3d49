# The application reads this file for each connection, so a change needs no restart.
summary: The application's connection to PostgreSQL
if: "is_in_group('app')"
after: [release]
path: /etc/orders.conf
owner: orders
permissions: "0600"
template: connection.tpl
