name: sshd
version: 1.0.0
summary: SSH server availability, authentication settings and failed logins.
topics: [monitoring, metrology, system compliance]
keywords: [ssh, sshd, openssh, login, keys]
service:
  check: listens
  units: [ssh, sshd]
  programs: [sshd]
  port: 22
