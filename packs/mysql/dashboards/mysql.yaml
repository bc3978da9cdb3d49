title: MariaDB and MySQL
if_group: mysql
panels:
  - title: Statements
    kind: area
    series:
      - { metric: mysql.com_select/s, name: select }
      - { metric: mysql.com_insert/s, name: insert }
      - { metric: mysql.com_update/s, name: update }
      - { metric: mysql.com_delete/s, name: delete }
  - title: Slow statements
    series:
      - { metric: mysql.slow_queries/s, name: longer than long_query_time }
  - title: Connections
    series:
      - { metric: mysql.threads_connected, name: open }
      - { metric: mysql.threads_running, name: active }
      - { metric: mysql.max_connections, name: limit }
  - title: Aborted connections
    series:
      - { metric: mysql.aborted_connects/s, name: at login }
      - { metric: mysql.aborted_clients/s, name: aborted clients }
  - title: Buffer pool hit ratio
    series:
      - { metric: mysql.buffer_pool_hit_percent, name: hits }
  - title: Buffer pool
    series:
      - { metric: mysql.innodb_buffer_pool_bytes_data, name: data }
      - { metric: mysql.innodb_buffer_pool_bytes_dirty, name: dirty }
      - { metric: mysql.innodb_buffer_pool_size, name: size }
  - title: Temporary tables
    series:
      - { metric: mysql.created_tmp_tables/s, name: all }
      - { metric: mysql.created_tmp_disk_tables/s, name: on disk }
  - title: Lock waits
    series:
      - { metric: mysql.innodb_row_lock_waits/s, name: rows }
      - { metric: mysql.table_locks_waited/s, name: tables }
  - title: Replication lag
    series:
      - { metric: mysql.seconds_behind_master, name: lag }
  - title: Network
    series:
      - { metric: mysql.bytes_received/s, name: received }
      - { metric: mysql.bytes_sent/s, name: sent }
