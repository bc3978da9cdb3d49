name: postfix
version: 1.0.0
summary: Postfix status and mail queues.
topics: [automatic detection, monitoring, metrology]
keywords: [postfix, smtp, mail, queue]
service:
  check: running
  units: [postfix, postfix@]
  programs: [master]
  port: 25
  probe: smtp
