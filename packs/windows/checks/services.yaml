summary: Required and failed Windows services
if: "system_get_os() == 'windows'"
interval: 30s
variables:
  missing: "string_join({{collector.windows_services.required_not_running}}, ', ')"
  failed: "string_join({{collector.windows_services.failed}}, ', ')"
critical_if: "len({{collector.windows_services.required_not_running}}) > 0"
warning_if: "len({{collector.windows_services.failed}}) > 0"
ok_output: "no automatic service has failed, and all required services are running"
warning_output: "stopped with an error: {{variables.failed}}"
critical_output: "required but not running: {{variables.missing}}"
attempts: 2
