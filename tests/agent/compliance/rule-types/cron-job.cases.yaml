drifted: {name: x, schedule: "@daily", command: x}
converging:
  - {name: nightly, schedule: "@daily", command: /bin/true}
