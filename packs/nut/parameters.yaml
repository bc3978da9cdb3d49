host:
  type: string
  default: 127.0.0.1
  help: Host of upsd. A local server is queried only if it is running or has responded before. A remote server, such as a NAS, is always queried.
port:
  type: int
  default: 3493
  min: 1
  max: 65535
  help: The TCP port.
load_warning:
  type: float
  default: 90
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for the load, as a percentage of the UPS's capacity.
