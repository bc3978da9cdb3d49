name: statsd
version: 1.0.0
summary: Receives StatsD metrics, including DogStatsD tags.
topics: [metrology]
keywords: [statsd, dogstatsd, metrics, udp, listener]
