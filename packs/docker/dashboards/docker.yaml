title: Containers
if_group: docker
panels:
  - title: Containers
    kind: area
    unit: count
    series:
      - metric: docker.states.running
        name: running
      - metric: docker.states.restarting
        name: restarting
      - metric: docker.states.exited
        name: exited
  - title: CPU by container
    kind: line
    unit: percent
    series:
      - metric: docker.containers.cpu_percent
  - title: Memory by container
    kind: line
    unit: bytes
    series:
      - metric: docker.containers.memory_bytes
  - title: Received by container
    kind: line
    unit: bytes/s
    series:
      - metric: docker.containers.received_bytes_per_second
  - title: Sent by container
    kind: line
    unit: bytes/s
    series:
      - metric: docker.containers.sent_bytes_per_second
