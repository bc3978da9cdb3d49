channels:
  - name: Ops mail
    type: mail
    settings:
      to: ops@example.org
      from: opsbro@example.org
      host: smtp.example.org
      user: opsbro
      password: { env: SMTP_PASSWORD }
  - name: On call
    type: webhook
    settings:
      address: https://hooks.example.org/opsbro
    min_severity: critical

routes:
  - name: Databases
    match: { group: db }
    steps:
      - channels: [Ops mail]
      - after: 15m
        channels: [On call]
  - name: Everything else
    steps:
      - channels: [Ops mail]

silences:
  - reason: Weekly patching
    maintenance: true
    match: { checks: [monitors.shop] }
    start: 2026-01-04 02:00
    timezone: Europe/Paris
    repeat: FREQ=WEEKLY;BYDAY=SU
    duration: 2h

status_page:
  enabled: true
  title: Shop status
  services:
    - name: Online store
      monitor: shop
