drifted: {directory: /etc/site}
converging:
  - {directory: /home/web, owner: web, group: web, permissions: "2750"}
after: [user]
