summary: Hosts that run the shop
if: "file_exists('/etc/shop.conf')"
groups: [shop]
