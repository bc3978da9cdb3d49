summary: The host has a BMC and ipmitool is installed
if: "file_exists('/dev/ipmi0') and (file_exists('/usr/bin/ipmitool') or file_exists('/usr/sbin/ipmitool'))"
groups: [ipmi]
interval: 5m
