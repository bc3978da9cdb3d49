drifted: {after: 15m}
converging:
  - {after: 15m}
