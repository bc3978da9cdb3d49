host:
  type: string
  default: 127.0.0.1
  help: Server host. A local server is queried only if it is running or enabled at boot. A remote server is always queried.
port:
  type: int
  default: 6379
  min: 1
  max: 65535
  help: TCP port. Use the tls-port value if tls is true.
socket:
  type: string
  default: ""
  help: Unix socket to use instead of host and port, such as /run/redis/redis-server.sock.
user:
  type: string
  default: ""
  help: ACL user (Redis 6 and newer) allowed to run INFO. Empty for the default user.
password:
  type: string
  default: ""
  secret: true
  bound_to: [host, port, socket, tls, tls_ca]
  help: ACL user or requirepass password. Empty if none is required.
tls:
  type: bool
  default: false
  help: Use TLS over TCP. The certificate must be trusted by tls_ca or, if unset, the CAs bundled with Node.js.
tls_ca:
  type: string
  default: ""
  help: CA certificate file to use instead of the CAs bundled with Node.js.
memory_warning:
  type: float
  default: 90
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for memory usage, as a percentage of maxmemory. Applies only with maxmemory-policy noeviction.
memory_critical:
  type: float
  default: 97
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for memory usage.
clients_warning:
  type: float
  default: 80
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for connected clients, as a percentage of maxclients.
clients_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for connected clients, as a percentage of maxclients.
replica_silence_warning:
  type: int
  default: 60
  min: 1
  unit: seconds
  help: Warning threshold for the time without data from the primary, which pings every ten seconds.
backlog_factor:
  type: float
  default: 3
  min: 1
  help: Warn when a growing queue is this many times longer than usual.
backlog_min:
  type: int
  default: 100
  min: 0
  help: Entries beyond its usual length that a growing queue needs for a warning.
scan_lists:
  type: bool
  default: true
  help: Find lists with SCAN, and report the names and lengths of long ones. An ACL user needs +select +scan +llen.
