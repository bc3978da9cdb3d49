cpu_warning:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for CPU usage sustained for five minutes.
cpu_critical:
  type: float
  default: 99
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for CPU usage sustained for five minutes.
memory_warning:
  type: float
  default: 92
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for memory usage, excluding reclaimable memory.
memory_critical:
  type: float
  default: 97
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for memory usage.
swap_warning:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Swap usage at which the memory check warns, if memory is also short.
swap_stall_warning:
  type: float
  default: 10
  min: 0
  max: 100
  unit: percent
  help: Share of the last minute spent waiting for memory at which full swap is a warning.
disk_warning:
  type: float
  default: 85
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for file system usage.
disk_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for file system usage.
load_warning:
  type: float
  default: 2
  min: 0
  help: Warning threshold for the 5-minute load average per CPU.
load_critical:
  type: float
  default: 5
  min: 0
  help: Critical threshold for the 5-minute load average per CPU.
inodes_warning:
  type: float
  default: 85
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for inode usage.
inodes_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for inode usage.
tmpfs_warning:
  type: float
  default: 90
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for the space and inodes of file systems in memory, such as /run.
tmpfs_critical:
  type: float
  default: 98
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for the space and inodes of file systems in memory.
thin_pool_warning:
  type: float
  default: 85
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for the data and metadata of LVM thin pools.
thin_pool_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for the data and metadata of LVM thin pools.
files_warning:
  type: float
  default: 80
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for system-wide file descriptor usage.
files_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for system-wide file descriptor usage.
conntrack_warning:
  type: float
  default: 80
  min: 0
  max: 100
  unit: percent
  help: Warning threshold for connection tracking table usage.
conntrack_critical:
  type: float
  default: 95
  min: 0
  max: 100
  unit: percent
  help: Critical threshold for connection tracking table usage.
disk_forecast_hours:
  type: float
  default: 24
  min: 0
  help: Warn if a file system is predicted to fill within this many hours.
units_ignored:
  type: strings
  default: []
  help: Full names of systemd units to exclude from the services, enabled-units, failed-units, crash-loops, frozen, reloads, restart-required, listeners, service-programs, user-services, error-output and timer-run-time checks.
error_output_factor:
  type: float
  default: 5
  min: 1
  help: Warn when a service logs this many times more errors than usual.
error_output_min:
  type: float
  default: 5
  min: 0
  help: Errors per minute beyond the usual rate that a warning needs.
timer_factor:
  type: float
  default: 3
  min: 1
  help: Warn when the job of a timer runs this many times longer than usual.
timer_margin:
  type: int
  default: 300
  min: 0
  unit: seconds
  help: Time beyond its usual run time that a job needs for a warning. At least an eighth of its period applies.
apt_security_origins:
  type: strings
  default: []
  help: Origins of apt repositories whose updates all count as security updates, such as Proxmox.
restart_excluded:
  type: strings
  default: []
  help: Full names of systemd units that patching must not restart.
service_learn_minutes:
  type: float
  default: 10
  min: 0
  help: Minutes after which a service that is not enabled, or a service's port or program, is expected to stay.
mount_learn_minutes:
  type: float
  default: 60
  min: 0
  help: Minutes after which a mount that is not in /etc/fstab is expected to stay mounted.
temperature_critical:
  type: float
  default: 105
  min: 0
  unit: celsius
  help: Critical threshold for sensors that report no limit of their own.
temperature_margin:
  type: float
  default: 5
  min: 0
  unit: celsius
  help: Warn this many degrees below a sensor's critical temperature.
