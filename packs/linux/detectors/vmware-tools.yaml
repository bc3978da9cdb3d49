summary: VMware Tools is installed
if: "file_exists('/usr/bin/vmware-toolbox-cmd')"
groups: [vmware-tools]
interval: 5m
