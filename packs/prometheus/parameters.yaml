targets:
  type: strings
  default: []
  help: >-
    Exporters to scrape, one local port or URL per entry, each followed by options: job=node (job label; default: the
    port or host), keep=node_load*,node_cpu* (only these metrics), drop=go_*,promhttp_* (exclude these), timeout=5s. For
    example: 9100 job=node drop=go_*
series_max:
  type: int
  default: 2000
  min: 1
  max: 4500
  help: Maximum series per target. The total limit is 4500. A series counts until one day after its last sample.
size_max:
  type: int
  default: 4
  min: 1
  max: 32
  unit: MiB
  help: Maximum response size. Larger responses are rejected entirely.
node_metrics:
  type: bool
  default: false
  help: >-
    Report CPU, memory, load, disk, file system, network and pressure metrics under node_exporter's names, with job="node"
    and the hostname as instance. Linux only. No exporter is needed.
