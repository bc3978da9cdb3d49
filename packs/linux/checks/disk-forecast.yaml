summary: File systems predicted to fill up
if: "len({{collector.disk_health.file_systems}}) >= 0"
interval: 60s
for_each: "{{collector.disk_health.file_systems}}"
# A forecast needs an hour of readings.
skip_if: "not {{item.has_forecast}}"
warning_if: "{{item.full_in_hours}} != None"
ok_output: "{{item.name}} is not predicted to fill within {{parameters.disk_forecast_hours}} h"
warning_output: "{{item.name}} is predicted to be full in {{item.full_in_hours}} h"
for: 10m
