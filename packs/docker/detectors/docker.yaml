summary: The host runs a Docker engine
if: "not is_missing({{collector.docker}})"
groups: [docker]
interval: 30s
