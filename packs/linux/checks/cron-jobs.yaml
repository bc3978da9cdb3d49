summary: Cron jobs whose first program is missing
if: "len({{collector.cron_jobs.missing}}) >= 0"
interval: 2m
for_each: "{{collector.cron_jobs.missing}}"
warning_if: "True"
warning_output: "the cron job at {{item.crontab}}:{{item.line}} calls {{item.name}}, which was not found"
when_missing: ok
missing_output: "{{item.name}} exists, or no cron job calls it any more"
# A deployment may replace the program.
attempts: 2
