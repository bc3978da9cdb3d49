summary: Fedora CoreOS or Red Hat CoreOS
if: "'CoreOS' in {{collector.system.os.linux.pretty_name}}"
groups: [coreos]
interval: 5m
