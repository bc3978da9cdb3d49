name: postgresql
version: 1.0.0
summary: PostgreSQL connections, transactions, locks, replication and archiving.
topics: [automatic detection, monitoring, metrology]
keywords: [postgresql, postgres, database, sql]
service:
  check: answers
  units: [postgresql, postgresql@]
  programs: [postgres, postmaster]
  port: "{{parameters.port}}"
  probe: tcp
