summary: CPU usage over one minute, from CISCO-PROCESS-MIB
if_object_id: 1.3.6.1.4.1.9
columns:
  load: 1.3.6.1.4.1.9.9.109.1.1.1.1.7
name: "'CPU ' + {{item.index}}"
metrics:
  cpu_percent:
    value: "{{item.load}} if 0 <= float({{item.load}}) <= 100 else None"
    unit: percent
    title: CPU usage
