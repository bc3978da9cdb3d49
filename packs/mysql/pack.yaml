name: mysql
version: 1.0.0
summary: MariaDB and MySQL connections, queries, InnoDB and replication.
topics: [automatic detection, monitoring, metrology]
keywords: [mysql, mariadb, galera, database, sql]
service:
  check: answers
  units: [mariadb, mysql, mysqld]
  programs: [mariadbd, mysqld]
  port: "{{parameters.port}}"
  probe: mysql
