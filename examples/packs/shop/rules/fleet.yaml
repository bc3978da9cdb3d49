groups:
  - name: fleet
    interval: 30s
    rules:
      - record: fleet:memory_used:avg
        expr: avg(memory_phys_used)
      - alert: FleetMemoryHigh
        expr: fleet:memory_used:avg > 85
        for: 10m
        labels: { severity: warning }
        annotations: { summary: 'Nodes use {{ $value | humanize }} % of their memory on average' }
