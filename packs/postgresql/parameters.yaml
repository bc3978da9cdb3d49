socket_directory:
  type: string
  default: /var/run/postgresql
  help: Unix socket directory, used instead of host if the socket exists and host is local.
host:
  type: string
  default: 127.0.0.1
  help: Server host. A local server is queried only if it is running or enabled at boot. A remote server is always queried.
port:
  type: int
  default: 5432
  min: 1
  max: 65535
  help: Port, also used for the socket. On Debian, each additional cluster uses the next port.
user:
  type: string
  default: ""
  help: "Login role. Defaults to the agent's user name, which needs no password with Debian's peer authentication. Create it with: sudo -u postgres createuser --role=pg_monitor root"
password:
  type: string
  default: ""
  secret: true
  bound_to: [host, port, socket_directory, tls, tls_ca]
  help: Password of the role. Leave empty for peer authentication.
database:
  type: string
  default: postgres
  help: Database to connect to. Metrics cover all databases.
tls:
  type: bool
  default: false
  help: Use TLS over TCP. The certificate must be trusted by tls_ca or, if unset, the CAs bundled with Node.js.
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
slot_retained_warning:
  type: float
  default: 10000000000
  min: 0
  unit: bytes
  help: Warning threshold for WAL retained by a replication slot.
transaction_age_warning:
  type: float
  default: 21600
  min: 0
  unit: seconds
  help: Warning threshold for the age of an open transaction. Long transactions block the removal of dead rows.
xid_age_warning:
  type: float
  default: 1000000000
  min: 0
  help: Warning threshold for transaction ID age. The server stops at 2,147,483,648. Anti-wraparound vacuum starts at 200,000,000.
xid_age_critical:
  type: float
  default: 1800000000
  min: 0
  help: Critical threshold for transaction ID age.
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
