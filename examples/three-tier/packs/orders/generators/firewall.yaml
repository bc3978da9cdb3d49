summary: Only the application hosts may connect to PostgreSQL
if: "is_in_group('db')"
after: [postgresql]
path: /etc/nftables.conf
template: firewall.tpl
check: [nft, -c, -f, "{file}"]
command: systemctl reload nftables
