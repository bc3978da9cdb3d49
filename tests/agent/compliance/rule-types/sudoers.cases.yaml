drifted: {name: x, entry: x}
converging:
  - {name: web, entry: "web ALL=(root) NOPASSWD: /usr/bin/true"}
after: [user]
