name: linux
version: 1.0.0
summary: Linux host metrics and facts from /proc, /sys and /etc.
topics: [metrology, monitoring, system compliance]
keywords:
  [linux, disk, load, processes, systemd, cgroup, pressure, temperature, packages, selinux, virtualisation]
