storage_warning:
  type: float
  default: 90
  unit: percent
  help: Usage of a device's file system that is a warning.
storage_critical:
  type: float
  default: 94
  unit: percent
  help: Usage of a device's file system that is critical. With its default reserve, ext4 is full just below 95 %.
storage_ignored:
  type: string
  default: ^/(proc|sys|snap|var/lib/snapd/snap|dev/(fd|pts|mqueue|hugepages)|run/(lock|user|credentials|snapd))(/|$)|^/dev$
  help: Regular expression for the mount points of devices to ignore.
ups_load_warning:
  type: float
  default: 90
  unit: percent
  help: Output load of a UPS that is a warning.
port_errors_warning:
  type: float
  default: 1
  min: 0
  help: Errors per second on a watched port that are a warning. 0 turns the warning off.
port_usage_warning:
  type: float
  default: 0
  min: 0
  max: 100
  unit: percent
  help: Traffic in either direction, as a share of a watched port's speed, that is a warning. 0 turns the warning off.
