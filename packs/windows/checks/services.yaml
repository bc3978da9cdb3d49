summary: Required and failed Windows services
if: "system_get_os() == 'windows'"
interval: 30s
for_each: "{{collector.windows_services.required_not_running}} + {{collector.windows_services.failed}}"
critical_if: "{{item.name}} in {{collector.windows_services.required_not_running}}"
warning_if: "{{item.name}} in {{collector.windows_services.failed}}"
warning_output: "{{item.name}} stopped with an error"
critical_output: "{{item.name}} is required but not running"
when_missing: ok
missing_output: "{{item.name}} is running"
forget_if: "{{item.name}} not in {{collector.windows_services.running_names}} + {{parameters.required_services}}"
attempts: 2
