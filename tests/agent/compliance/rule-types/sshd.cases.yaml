drifted: {settings: {PermitRootLogin: "no"}}
converging:
  - {settings: {PermitRootLogin: "no", MaxAuthTries: 4}}
after: [service]
