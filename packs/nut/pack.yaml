name: nut
version: 1.0.0
summary: UPS power, battery and load, from Network UPS Tools.
topics: [automatic detection, monitoring, metrology]
keywords: [nut, ups, upsd, battery, power]
service:
  check: answers
  units: [nut-server]
  programs: [upsd]
  port: "{{parameters.port}}"
  probe: tcp
