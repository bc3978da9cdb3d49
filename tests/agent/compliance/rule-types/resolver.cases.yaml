drifted: {servers: [10.0.0.1]}
converging:
  - {servers: [127.0.0.9], search: [example.org]}
