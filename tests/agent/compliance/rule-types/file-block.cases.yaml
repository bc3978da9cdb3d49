drifted: {file: /etc/hosts, block: x, start: "# a", end: "# b"}
converging:
  - {file: /etc/profile, block: "true", start: "# from", end: "# to"}
