summary: The StatsD listener is running
if: "{{collector.statsd.senders||-1}} >= 0"
groups: [statsd]
interval: 30s
