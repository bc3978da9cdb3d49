title: IPMI
if_group: ipmi
panels:
  - title: Temperatures
    series:
      - metric: ipmi.temperature
  - title: Fan speed (RPM)
    series:
      - metric: ipmi.fan_rpm
  - title: Power (W)
    series:
      - metric: ipmi.power_watts
