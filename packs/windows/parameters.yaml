cpu_warning:
  type: float
  default: 85
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for CPU usage.
cpu_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for CPU usage.
memory_warning:
  type: float
  default: 85
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for memory usage.
memory_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for memory usage.
disk_warning:
  type: float
  default: 85
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for disk usage.
disk_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for disk usage.
required_services:
  type: strings
  default: []
  help: Services that must be running, by service name, such as W3SVC.
