drifted: {text: x}
converging:
  - {text: Welcome}
