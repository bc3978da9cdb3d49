summary: CPU usage, from HOST-RESOURCES-MIB
columns:
  load: 1.3.6.1.2.1.25.3.3.1.2
name: "'CPU ' + {{item.index}}"
metrics:
  cpu_percent:
    value: "{{item.load}} if 0 <= float({{item.load}}) <= 100 else None"
    unit: percent
    title: CPU usage
