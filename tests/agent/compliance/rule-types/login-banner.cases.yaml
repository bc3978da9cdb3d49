drifted: {text: x}
converging:
  - {text: Keep out}
