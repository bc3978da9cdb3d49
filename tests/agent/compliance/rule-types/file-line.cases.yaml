drifted: {file: /etc/motd, line: x}
converging:
  - {file: /etc/login.defs, line: UMASK 027, match: ^UMASK}
