summary: File systems predicted to fill up
if: "len({{collector.disk_health.filling}}) >= 0"
interval: 60s
variables:
  names: "string_join({{collector.disk_health.filling}}, ', ')"
warning_if: "len({{collector.disk_health.filling}}) > 0"
ok_output: "no file system is predicted to fill within {{parameters.disk_forecast_hours}} h"
warning_output: "predicted to be full: {{variables.names}}"
for: 10m
