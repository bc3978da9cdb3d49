summary: AWS instance, also in the ec2 group
source: hosting
if: "{{collector.hypervisor.hosting}} == 'ec2'"
groups: [aws]
interval: 5m
