allowed:
  type: strings
  default: []
  help: >-
    Allowed ports. Each entry is a port (22), a range (8000-8100), a protocol and port (tcp/443, udp/60000-61000)
    or a process (nginx, tcp/nginx). Any other open port raises a warning. An empty list disables the check.
loopback:
  type: bool
  default: false
  help: Also check ports that listen only on loopback (127.0.0.0/8, ::1).
