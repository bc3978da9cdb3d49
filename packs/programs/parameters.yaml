programs:
  type: strings
  default: []
  program: true
  help: >-
    Programs to run, one name=command per entry, such as queue=/usr/local/bin/queue-length --all. Output can be JSON,
    key=value lines or Nagios plugin output. No shell is used.
timeout_s:
  type: int
  default: 10
  min: 1
  max: 60
  unit: seconds
  help: Timeout after which a program and its child processes are killed.
