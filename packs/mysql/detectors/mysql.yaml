summary: MariaDB or MySQL is running, remembered or enabled at boot
if: >-
  not is_missing({{collector.mysql}})
  or (file_exists('/run/systemd/system') and (file_exists('/etc/systemd/system/multi-user.target.wants/mariadb.service')
  or file_exists('/etc/systemd/system/multi-user.target.wants/mysql.service')
  or file_exists('/etc/systemd/system/multi-user.target.wants/mysqld.service')))
groups: [mysql]
interval: 30s
