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
  help: "Database user. On Debian, an agent running as root can log in as root through the socket without a password. Any other user needs GRANT PROCESS, REFERENCES, REPLICATION CLIENT ON *.* (MariaDB: REPLICA MONITOR instead of REPLICATION CLIENT)."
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
lock_wait_warning:
  type: float
  default: 120
  min: 0
  unit: seconds
  help: Warning threshold for the duration of sustained lock waits.
lock_sessions_critical:
  type: int
  default: 5
  min: 1
  help: Number of waiting sessions that makes sustained lock waits critical.
sequence_warning:
  type: float
  default: 85
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for the used range of a sequence or an automatically numbered column.
sequence_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for that range.
