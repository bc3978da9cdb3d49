drifted: {name: x, on_calendar: daily, command: /x}
converging:
  - {name: nightly, on_calendar: "2099-01-01", command: /bin/true}
