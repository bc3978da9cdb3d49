host:
  type: string
  default: 127.0.0.1
  help: Management API host. A local server is queried only if it is running or enabled at boot. A remote server is always queried.
port:
  type: int
  default: 15672
  min: 1
  max: 65535
  help: Management API port. Enable the plugin with rabbitmq-plugins enable rabbitmq_management.
tls:
  type: bool
  default: false
  help: Use HTTPS. The certificate must be trusted by tls_ca or, if unset, the CAs bundled with Node.js.
tls_ca:
  type: string
  default: ""
  help: CA certificate file to use instead of the CAs bundled with Node.js.
user:
  type: string
  default: guest
  help: "User with the monitoring tag. By default, guest can log in from localhost. Create a dedicated user with: rabbitmqctl add_user opsbro; rabbitmqctl set_user_tags opsbro monitoring. To make queues visible without access to messages, run for each virtual host: rabbitmqctl set_permissions -p / opsbro '^$' '^$' '^$'"
password:
  type: string
  default: guest
  secret: true
  bound_to: [host, port, tls, tls_ca]
  help: Password of the user.
queue_warning:
  type: int
  default: 10000
  min: 1
  help: Warning threshold for queue length sustained for ten minutes.
queue_critical:
  type: int
  default: 100000
  min: 1
  help: Critical threshold for queue length sustained for ten minutes.
files_warning:
  type: float
  default: 80
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for file descriptor usage.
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
