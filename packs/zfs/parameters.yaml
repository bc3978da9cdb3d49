required_pools:
  type: strings
  default: []
  help: Pools that must be imported. Other pools are monitored only while they are imported.
capacity_warning:
  type: float
  default: 80
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for pool usage.
capacity_critical:
  type: float
  default: 90
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for pool usage.
