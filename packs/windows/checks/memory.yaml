summary: Memory usage
if: "system_get_os() == 'windows'"
interval: 30s
variables:
  used: "{{collector.memory.phys_used}}"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.memory_critical}}"
warning_if: "{{variables.used}} >= {{parameters.memory_warning}}"
ok_output: "memory usage is {{variables.shown}} %"
warning_output: "memory usage is {{variables.shown}} % (threshold {{parameters.memory_warning}} %)"
critical_output: "memory usage is {{variables.shown}} % (threshold {{parameters.memory_critical}} %)"
attempts: 3
traits:
  names_subject: true
