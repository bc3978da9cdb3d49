title: SSH server
if_group: sshd
panels:
  - title: Listening
    kind: number
    series:
      - metric: sshd.available
  - title: Failed logins per minute
    kind: line
    unit: count
    series:
      - metric: sshd.failed_logins_per_minute
        name: failed
