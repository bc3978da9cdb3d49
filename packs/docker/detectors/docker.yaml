summary: The host runs a Docker or Podman engine
if: "not is_missing({{collector.docker}})"
groups: [docker]
interval: 30s
