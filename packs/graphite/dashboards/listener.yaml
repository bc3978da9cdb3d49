title: Graphite listener
if_group: graphite
panels:
  - title: Lines
    help: See the graphite collector for rejected lines and reasons.
    series:
      - { metric: graphite.taken/s, name: accepted }
      - { metric: graphite.refused/s, name: rejected }
  - title: Senders
    help: Addresses that sent data in the last 10 seconds.
    series:
      - { metric: graphite.senders, name: senders }
