title: MongoDB
if_group: mongodb
panels:
  - title: Operations
    series:
      - metric: mongodb.operations
  - title: Connections
    series:
      - { metric: mongodb.connections, name: open }
  - title: Data by database
    series:
      - metric: mongodb.dbstats.datasize
  - title: Replication lag
    series:
      - { metric: mongodb.replica_lag, name: lag }
