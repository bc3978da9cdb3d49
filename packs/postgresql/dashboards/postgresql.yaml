title: PostgreSQL
if_group: postgresql
panels:
  - title: Transactions
    kind: area
    series:
      - { metric: postgresql.xact_commit/s, name: committed }
      - { metric: postgresql.xact_rollback/s, name: rolled back }
  - title: Rows changed
    kind: area
    series:
      - { metric: postgresql.tup_inserted/s, name: inserted }
      - { metric: postgresql.tup_updated/s, name: updated }
      - { metric: postgresql.tup_deleted/s, name: deleted }
  - title: Connections
    series:
      - { metric: postgresql.connections, name: open }
      - { metric: postgresql.connections_active, name: active }
      - { metric: postgresql.connections_idle_in_transaction, name: idle in a transaction }
      - { metric: postgresql.connections_waiting_for_lock, name: waiting for a lock }
      - { metric: postgresql.max_connections, name: limit }
  - title: Cache hit ratio
    series:
      - { metric: postgresql.cache_hit_percent, name: hits }
  - title: Oldest transaction
    series:
      - { metric: postgresql.oldest_transaction_seconds, name: age }
  - title: Temporary files
    series:
      - { metric: postgresql.temp_bytes/s, name: written }
  - title: Databases
    kind: bar
    series:
      - { metric: postgresql_databases.databases.size_bytes }
  - title: Replicas
    series:
      - { metric: postgresql.replica_lag_bytes, name: maximum lag }
      - { metric: postgresql.slot_retained_bytes, name: retained by slots }
  - title: Replication lag
    series:
      - { metric: postgresql.standby_lag_seconds, name: lag }
  - title: Deadlocks
    series:
      - { metric: postgresql.deadlocks/s, name: deadlocks }
