name: mongodb
version: 1.0.0
summary: MongoDB connections, operations, database sizes and replication.
topics: [automatic detection, monitoring, metrology]
keywords: [mongodb, database, replica set]
service:
  check: availability
  units: [mongod, mongodb]
  programs: [mongod, mongos]
  port: "{{parameters.port}}"
  probe: tcp
