drifted: {address: 10.0.0.1, names: [db]}
converging:
  - {address: 10.0.0.1, names: [db]}
