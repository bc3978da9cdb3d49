disks_ignored:
  type: strings
  default: []
  help: Disks to ignore, such as sdb or nvme0.
reallocated_warning:
  type: int
  default: 10
  min: 1
  help: Warning threshold for reallocated sectors on a disk.
media_errors_warning:
  type: int
  default: 1
  min: 1
  help: Warning threshold for uncorrectable errors on a disk.
wear_warning:
  type: float
  default: 90
  min: 0
  unit: percent
  help: Warning threshold for the used endurance of an SSD.
temperature_warning:
  type: float
  default: 70
  min: 0
  unit: celsius
  help: Warning threshold for disk temperature.
