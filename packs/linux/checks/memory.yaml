summary: Memory usage and exhausted swap
if: "system_get_os() == 'linux'"
interval: 30s
variables:
  used: "{{collector.memory.phys_used}}"
  shown: "'%.1f' % {{variables.used}}"
  swap: "0 if is_missing({{collector.memory.swap_used}}) else {{collector.memory.swap_used}}"
  has_psi: "not is_missing({{collector.pressure.memory.some.avg60}})"
  stalled: "{{collector.pressure.memory.some.avg60}} if {{variables.has_psi}} else 0"
  # Idle pages may fill swap without harm, so it counts only together with a lack of memory.
  is_swap_exhausted: >-
    {{variables.swap}} >= {{parameters.swap_warning}}
    and ({{variables.stalled}} >= {{parameters.swap_stall_warning}} if {{variables.has_psi}}
    else {{variables.used}} >= {{parameters.memory_warning}} - 7)
  is_swap_tight: >-
    {{variables.swap}} >= {{parameters.swap_warning}} - 5
    and ({{variables.stalled}} >= {{parameters.swap_stall_warning}} / 2 if {{variables.has_psi}}
    else {{variables.used}} >= {{parameters.memory_warning}} - 10)
  shortage: >-
    'processes waited for memory %d %% of the last minute' % {{variables.stalled}} if {{variables.has_psi}}
    else '%s %% of memory is used' % {{variables.shown}}
  warning: >-
    'swap is %d %% full, and %s; stop or limit the largest process, or add memory or swap' % ({{variables.swap}}, {{variables.shortage}})
    if {{variables.is_swap_tight}} and {{variables.used}} < {{parameters.memory_warning}}
    else '%s %% of memory is used (threshold %g %%)' % ({{variables.shown}}, {{parameters.memory_warning}})
critical_if: "{{variables.used}} >= {{parameters.memory_critical}}"
warning_if: "{{variables.used}} >= {{parameters.memory_warning}} or {{variables.is_swap_exhausted}}"
# Hysteresis prevents flapping around the threshold.
recover_if: "{{variables.used}} < {{parameters.memory_warning}} - 3 and not {{variables.is_swap_tight}}"
ok_output: "{{variables.shown}} % of memory is used"
warning_output: "{{variables.warning}}"
critical_output: "{{variables.shown}} % of memory is used (threshold {{parameters.memory_critical}} %)"
attempts: 3
traits:
  names_subject: true
