storage_warning:
  type: float
  default: 90
  unit: percent
  help: Usage of a device's file system that is a warning.
storage_critical:
  type: float
  default: 95
  unit: percent
  help: Usage of a device's file system that is critical.
storage_ignored:
  type: string
  default: ^/(dev|proc|run|sys|snap)(/|$)
  help: Regular expression for the mount points of devices to ignore.
ups_load_warning:
  type: float
  default: 90
  unit: percent
  help: Output load of a UPS that is a warning.
