name: system
version: 1.0.0
summary: CPU, memory, disk, network and system information for every host.
topics:
  - metrology
  - monitoring
keywords:
  - system
  - cpu
  - memory
  - disk
  - network
  - hardware
