drifted: {file: /etc/motd, content: x}
converging:
  - {file: /etc/site.conf, content: one}
