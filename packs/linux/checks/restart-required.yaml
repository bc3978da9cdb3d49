summary: Restart required after updates
if: "{{collector.stale_programs.unreadable}} >= 0"
interval: 60s
for_each: >-
  {{collector.stale_programs.programs}}
  + ([{'name': 'processes', 'file': '', 'fix': ''}] if {{collector.stale_programs.unreadable}} > 0 else [])
variables:
  advice: "'reboot the host' if {{item.fix}} == 'reboot' else 'restart it'"
  status: "'is listed in units_ignored' if is_missing({{item.guessed}}) else 'may use the old %s; restart it to be sure' % {{item.file}}"
warning_if: "{{item.file}} != '' and is_missing({{item.guessed}}) and {{item.name}} not in {{parameters.units_ignored}}"
warning_output: "{{item.name}} still uses the old {{item.file}}; {{variables.advice}}"
unknown_if: "{{item.file}} == ''"
unknown_output: "cannot read {{collector.stale_programs.unreadable}} of the processes; run the agent as root with CAP_SYS_PTRACE"
ok_output: "{{item.name}} {{variables.status}}"
when_missing: ok
missing_output: "{{item.name}} uses no replaced files"
# Allow time for the update to finish and restart its services.
for: 10m
traits:
  gates_changes: false
  resolved_by: restart
