title: Statsd listener
if_group: statsd
panels:
  - title: Lines
    help: See the statsd collector for rejected lines and reasons.
    series:
      - { metric: statsd.taken/s, name: accepted }
      - { metric: statsd.refused/s, name: rejected }
  - title: Senders
    help: Addresses that sent data in the last 10 seconds.
    series:
      - { metric: statsd.senders, name: senders }
