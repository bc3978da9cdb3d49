title: UPS
if_group: nut
panels:
  - title: Battery charge
    series:
      - { metric: nut.ups.charge_percent }
  - title: Battery runtime
    series:
      - { metric: nut.ups.runtime }
  - title: Load
    series:
      - { metric: nut.ups.load_percent }
