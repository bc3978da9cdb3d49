summary: Memory usage
if: "system_get_os() == 'linux'"
interval: 30s
variables:
  used: "{{collector.memory.phys_used}}"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.memory_critical}}"
warning_if: "{{variables.used}} >= {{parameters.memory_warning}}"
# Hysteresis prevents flapping around the threshold.
recover_if: "{{variables.used}} < {{parameters.memory_warning}} - 3"
ok_output: "{{variables.shown}} % of memory is used"
warning_output: "{{variables.shown}} % of memory is used (threshold {{parameters.memory_warning}} %)"
critical_output: "{{variables.shown}} % of memory is used (threshold {{parameters.memory_critical}} %)"
attempts: 3
traits:
  names_subject: true
