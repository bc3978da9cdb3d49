queue_directory:
  type: string
  default: /var/spool/postfix
  help: Queue directory, as shown by postconf queue_directory.
queue_warning:
  type: int
  default: 50
  min: 1
  max: 100000
  help: Warning threshold for queued messages, excluding those on hold.
queue_critical:
  type: int
  default: 500
  min: 1
  max: 100000
  help: Critical threshold for queued messages.
waiting_critical:
  type: int
  default: 900
  min: 1
  unit: seconds
  help: Critical threshold for the time that a new message waits for the queue manager.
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
