drifted: {file: /etc/passwd, permissions: "0600"}
converging:
  - {file: /etc/site.conf, group: web, permissions: "0640"}
after: [file-content, group]
