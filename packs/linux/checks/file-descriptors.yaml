summary: System-wide file descriptor usage
if: "{{collector.kernel_limits.files_percent}} >= 0"
interval: 60s
variables:
  used: "{{collector.kernel_limits.files_percent}}"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.files_critical}}"
warning_if: "{{variables.used}} >= {{parameters.files_warning}}"
recover_if: "{{variables.used}} < {{parameters.files_warning}} - 1"
ok_output: "{{variables.shown}} % of file descriptors are used"
warning_output: "{{variables.shown}} % of file descriptors are used (threshold {{parameters.files_warning}} %); see sysctl fs.file-nr"
critical_output: "{{variables.shown}} % of file descriptors are used (threshold {{parameters.files_critical}} %); see sysctl fs.file-nr"
attempts: 2
traits:
  names_subject: true
