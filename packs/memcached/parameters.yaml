host:
  type: string
  default: 127.0.0.1
  help: Server host. A local server is queried only if it is running or enabled at boot. A remote server is always queried.
port:
  type: int
  default: 11211
  min: 1
  max: 65535
  help: The TCP port.
socket:
  type: string
  default: ""
  help: Unix socket (memcached -s) to use instead of host and port.
user:
  type: string
  default: ""
  help: User name from the authentication file (memcached -Y). Empty if there is none.
password:
  type: string
  default: ""
  secret: true
  bound_to: [host, port, socket]
  help: Password of the user.
connections_warning:
  type: float
  default: 80
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for connection usage, as a percentage of the limit (memcached -c).
connections_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for connection usage.
