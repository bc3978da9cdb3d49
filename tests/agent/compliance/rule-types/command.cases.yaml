drifted: {run: [touch, /x], creates: /x}
converging:
  - {run: [touch, /opt/done], creates: /opt/done}
