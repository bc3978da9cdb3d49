summary: Web server 5xx responses
if: "{{collector.webserver_errors.source_count}} > 0"
interval: 10s
for_each: "{{collector.webserver_errors.sources}}"
critical_if: "{{item.errors}} >= {{parameters.errors_min}} and {{item.error_percent}} >= {{parameters.errors_critical}}"
warning_if: "{{item.errors}} >= {{parameters.errors_min}} and {{item.error_percent}} >= {{parameters.errors_warning}}"
unknown_if: "{{item.problem}} != ''"
recover_if: "{{item.error_percent}} <= {{parameters.errors_warning}} / 2"
ok_output: "{{item.server}} returned 5xx for {{item.errors}} of the last {{item.requests}} requests in {{item.name}}"
warning_output: "{{item.server}} returned 5xx for {{item.errors}} of the last {{item.requests}} requests in {{item.name}}"
critical_output: "{{item.server}} returned 5xx for {{item.errors}} of the last {{item.requests}} requests in {{item.name}}"
unknown_output: "{{item.problem}}"
# The restart of a backend must not alert.
attempts: 3
