summary: Web server 5xx responses and unanswered requests
if: "{{collector.webserver_errors.source_count}} > 0"
interval: 10s
for_each: "{{collector.webserver_errors.sources}}"
variables:
  responses: >-
    'returned 5xx for %d of the last %d requests' % ({{item.errors}}, {{item.requests}})
    if {{item.requests}} > 0 else 'answers requests'
  status: >-
    {{variables.responses}} if {{item.stalled}} == ''
    else 'gets no response from its backend: clients abandon ' + {{item.stalled}}
critical_if: >-
  {{item.stalled}} != ''
  or ({{item.errors}} >= {{parameters.errors_min}} and {{item.error_percent}} >= {{parameters.errors_critical}})
warning_if: "{{item.errors}} >= {{parameters.errors_min}} and {{item.error_percent}} >= {{parameters.errors_warning}}"
unknown_if: "{{item.problem}} != ''"
recover_if: "{{item.error_percent}} <= {{parameters.errors_warning}} / 2"
ok_output: "{{item.server}} {{variables.status}} in {{item.name}}"
warning_output: "{{item.server}} {{variables.status}} in {{item.name}}"
critical_output: "{{item.server}} {{variables.status}} in {{item.name}}"
unknown_output: "{{item.problem}}"
# The restart of a backend must not alert.
attempts: 3
