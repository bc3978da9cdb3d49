socket:
  type: string
  default: /run/docker.sock
  help: Docker API socket. Write access is equivalent to root, so the agent only reads. Use a proxy (see url) to enforce this.
url:
  type: string
  default: ""
  help: API URL to use instead of the socket, such as http://127.0.0.1:2375 for a proxy that allows only GET /info, /events and /containers.
find_engines:
  type: bool
  default: true
  help: Also monitor Podman and rootless Docker at their standard sockets in /run/podman and /run/user.
containers_max:
  type: int
  default: 50
  min: 0
  max: 200
  help: Maximum number of containers with metrics for each engine, running ones first. Each costs two API requests every 30 seconds.
memory_warning:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for container memory usage, as a percentage of its limit.
