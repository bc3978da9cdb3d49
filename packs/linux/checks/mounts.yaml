summary: File systems that should be mounted
if: "len({{collector.disk_health.mounted}}) >= 0"
interval: 30s
for_each: "{{collector.disk_health.mounted}}"
variables:
  is_declared: "{{item.name}} in {{collector.disk_health.declared}}"
  # A declared UUID or label takes precedence over what was learned.
  is_compared: >-
    {{item.remembered}} and is_missing({{item.matches}})
    and not is_missing({{item.last_ok.identity}}) and {{item.last_ok.identity}} != ''
  is_redeclared: "{{item.device}} == {{item.declared_device}} and {{item.device}} != {{item.last_ok.device}}"
  problem: >-
    'is not responding' if {{item.unreachable}}
    else 'has the wrong file system: %s is not the configured %s' % ({{item.device}}, {{item.declared_device}})
  doubt: "'cannot identify the file system at ' + {{item.name}} if is_missing({{item.unmeasured}}) else {{item.unmeasured}}"
  forget: "'select Forget, or run: opsbro monitoring forget ' + {{item.name}}"
  advice: "'' if {{variables.is_declared}} else '. It is not in /etc/fstab; if it is no longer needed, ' + {{variables.forget}}"
  caveat: >-
    '; without udev, it is unknown whether this is the same disk'
    if not is_missing({{item.identity}}) and {{item.identity}} != '' and ' ' not in {{item.identity}}
    and '/dev/' in {{item.device}} else ''
skip_if: "{{item.unreachable}} and not {{item.remembered}}"
critical_if: "({{item.unreachable}} and is_missing({{item.unmeasured}})) or (not is_missing({{item.matches}}) and not {{item.matches}})"
warning_if: >-
  {{variables.is_compared}} and not is_missing({{item.identity}})
  and {{item.identity}} not in ['', {{item.last_ok.identity}}] and not {{variables.is_redeclared}}
unknown_if: "not is_missing({{item.unmeasured}}) or (not {{item.unreachable}} and {{variables.is_compared}} and is_missing({{item.identity}}))"
ok_output: "{{item.name}} is mounted{{variables.caveat}}"
critical_output: "{{item.name}} {{variables.problem}}"
warning_output: "{{item.name}} has a different file system than before. If that is intended, {{variables.forget}}"
unknown_output: "{{variables.doubt}}"
when_missing: critical
missing_warning_if: "not {{variables.is_declared}}"
remember_if: >-
  {{item.configured}} or (not {{item.temporary}}
  and ({{item.initial}} or {{item.seen_seconds}} >= 60 * {{parameters.mount_learn_minutes}}))
# Its mount unit was disabled, or its line was removed. A lost fstab is not such a decision.
forget_if: >-
  {{item.configured}} and not {{variables.is_declared}}
  and ({{collector.disk_health.has_fstab}} or not is_missing({{item.unit_link}}))
missing_output: "{{item.name}} is not mounted{{variables.advice}}"
attempts: 2
