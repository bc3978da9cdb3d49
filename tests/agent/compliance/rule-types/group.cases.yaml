drifted: {name: web}
converging:
  - {name: web, gid: 2000}
