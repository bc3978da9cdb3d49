socket:
  type: string
  default: /run/haproxy/admin.sock
  help: Path of the "stats socket" in /etc/haproxy/haproxy.cfg. The agent only reads from it.
connections_warning:
  type: float
  default: 80
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for connection usage, as a percentage of maxconn.
connections_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for connection usage.
