title: Ports and connections
if_group: linux
panels:
  - title: TCP connections
    kind: area
    unit: count
    series:
      - metric: openports.connections.established
        name: established
      - metric: openports.connections.time_wait
        name: time-wait
      - metric: openports.connections.close_wait
        name: close-wait
      - metric: openports.connections.syn_recv
        name: opening
  - title: Listening TCP sockets
    kind: number
    unit: count
    series:
      - metric: openports.connections.listen
  - title: Sockets
    kind: line
    unit: count
    series:
      - metric: openports.sockets.used
        name: all
      - metric: openports.sockets.tcp
        name: TCP
      - metric: openports.sockets.udp
        name: UDP
      - metric: openports.sockets.tcp_orphaned
        name: orphaned
