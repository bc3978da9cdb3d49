summary: smartctl is installed and finds disks with SMART, or cannot read them
if: "file_exists('/usr/sbin/smartctl') and (is_missing({{collector.smart.count}}) or {{collector.smart.count}} > 0)"
groups: [smart]
interval: 5m
