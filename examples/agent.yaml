alerts:
  channels:
    ops: ntfy://ntfy.example.org/ops
    lead: { address: 'ntfy://ntfy.example.org/lead', severity: critical, sendResolved: false }
  routes:
    - group: db
      to: [ops]
      steps: [{ after: 15m, to: [lead] }]
      repeat: 4h
    - to: [ops]
