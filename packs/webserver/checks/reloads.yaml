summary: Reloads that nginx has rejected
if: "len({{collector.webserver_reloads.servers}}) > 0"
interval: 30s
for_each: "{{collector.webserver_reloads.servers}}"
warning_if: "{{item.problem}} != ''"
ok_output: "{{item.name}} has no rejected reload signal"
warning_output: "{{item.name}} failed to reload and still uses its old configuration: {{item.problem}}"
# A typo that is corrected at once must not alert.
for: 1m
