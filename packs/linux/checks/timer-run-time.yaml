summary: Run time of timer jobs, compared with their usual one
if: "len({{collector.systemd_units.timer_jobs}}) > 0"
interval: 1m
for_each: "{{collector.systemd_units.timer_jobs}}"
variables:
  # A daily job, such as the upgrade of packages, may take hours after weeks of taking seconds.
  margin: "max({{parameters.timer_margin}}, {{item.period_seconds}} / 8)"
  run: >-
    compare_with_history('run time', {{item.run_seconds}}, 'growth', unit='seconds', minutes=3,
    factor={{parameters.timer_factor}}, margin={{variables.margin}}, ready={{item.runs}} >= 2)
warning_if: "{{variables.run.unusual}}"
ok_output: "{{item.name}} {{variables.run.text}}"
warning_output: "{{item.name}} has not finished, so its timer cannot start it again; {{variables.run.text}}"
traits:
  names_subject: true
  gates_changes: false
explained_by:
  - { check: linux.frozen, same_item: true }
  - { check: linux.mounts, critical: true }
  - check: postgresql.locks
  - check: mysql.locks
