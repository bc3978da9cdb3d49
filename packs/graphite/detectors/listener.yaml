summary: The Graphite listener is running
if: "{{collector.graphite.senders||-1}} >= 0"
groups: [graphite]
interval: 30s
