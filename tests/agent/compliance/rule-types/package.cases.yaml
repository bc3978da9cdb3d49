drifted: {packages: [nginx]}
converging:
  - {packages: [site-tool], at_least: "1.0"}
after: [repository]
