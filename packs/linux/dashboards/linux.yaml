title: Linux
if_group: linux
panels:
  - title: File systems
    kind: bar
    series:
      - { metric: diskusage.pct_used }
  - title: Load
    help: Tasks running or waiting for disk I/O. Compare with the number of CPUs.
    series:
      - { metric: loadaverage.load1, name: one minute }
      - { metric: loadaverage.load5, name: five minutes }
      - { metric: loadaverage.load15, name: fifteen minutes }
  - title: CPU, memory and I/O pressure
    help: Percentage of time in which at least one task was stalled.
    series:
      - { metric: pressure.cpu.some.avg60, name: CPU }
      - { metric: pressure.memory.some.avg60, name: memory }
      - { metric: pressure.io.some.avg60, name: disk }
  - title: Processes
    series:
      - { metric: processes.count, name: all }
      - { metric: processes.running, name: running }
      - { metric: processes.blocked, name: blocked }
      - { metric: processes.zombie, name: zombies }
  - title: Processes started
    series:
      - { metric: processes.forks, name: started }
  - title: Temperatures
    series:
      - { metric: temperatures.sensors.celsius }
