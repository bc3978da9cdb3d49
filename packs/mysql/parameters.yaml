socket:
  type: string
  default: /run/mysqld/mysqld.sock
  help: Unix socket, used instead of host and port if it exists and host is local. On Red Hat it is /var/lib/mysql/mysql.sock.
host:
  type: string
  default: 127.0.0.1
  help: Server host. A local server is queried only if it is running or enabled at boot. A remote server is always queried.
port:
  type: int
  default: 3306
  min: 1
  max: 65535
  help: The TCP port.
user:
  type: string
  default: root
  help: "Database user. On Debian, an agent running as root can log in as root through the socket without a password. Any other user needs only GRANT REPLICATION CLIENT ON *.* (MariaDB: GRANT REPLICA MONITOR ON *.*)."
password:
  type: string
  default: ""
  secret: true
  bound_to: [host, port, socket, tls, tls_ca]
  help: Password of the user. Leave empty for socket authentication.
tls:
  type: bool
  default: false
  help: Use TLS over TCP. The certificate must match host and be trusted by tls_ca or, if unset, the CAs bundled with Node.js.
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
  help: Warning threshold for connection usage, as a percentage of max_connections.
connections_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for connection usage.
replica_lag_warning:
  type: float
  default: 300
  min: 0
  unit: seconds
  help: Warning threshold for replication lag.
replica_lag_critical:
  type: float
  default: 3600
  min: 0
  unit: seconds
  help: Critical threshold for replication lag.
