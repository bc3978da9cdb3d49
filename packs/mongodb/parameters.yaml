host:
  type: string
  default: 127.0.0.1
  help: Server host. A local server is queried only if it is running or enabled at boot. A remote server is always queried.
port:
  type: int
  default: 27017
  min: 1
  max: 65535
  help: The TCP port.
user:
  type: string
  default: ""
  help: User with the clusterMonitor role. Empty if access control is disabled.
password:
  type: string
  default: ""
  secret: true
  bound_to: [host, port, tls, tls_ca]
  help: Password of the user.
auth_database:
  type: string
  default: admin
  help: Database in which the user is defined.
tls:
  type: bool
  default: false
  help: Use TLS. The certificate must match host and be trusted by tls_ca or, if unset, the CAs bundled with Node.js.
tls_ca:
  type: string
  default: ""
  help: CA certificate file to use instead of the CAs bundled with Node.js.
connections_warning:
  type: float
  default: 80
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for connection usage, as a percentage of the limit.
connections_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for connection usage.
replica_lag_warning:
  type: float
  default: 60
  min: 0
  unit: seconds
  help: Warning threshold for replication lag.
replica_lag_critical:
  type: float
  default: 600
  min: 0
  unit: seconds
  help: Critical threshold for replication lag.
