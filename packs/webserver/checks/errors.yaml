summary: Web server 5xx responses and unanswered requests
if: "{{collector.webserver_errors.source_count}} > 0"
interval: 10s
for_each: "{{collector.webserver_errors.sources}}"
variables:
  responses: >-
    'returned 5xx for %d of the last %d requests' % ({{item.errors}}, {{item.requests}})
    if {{item.requests}} > 0 else 'has no recent errors' if {{item.server}} == 'Caddy' else 'answers requests'
  is_unreachable: "not is_missing({{item.unreachable}}) and {{item.unreachable}} != ''"
  status: >-
    'cannot reach its backend (%s)' % {{item.unreachable}} if {{variables.is_unreachable}}
    else {{variables.responses}} if {{item.stalled}} == ''
    else 'gets no response from its backend: clients abandon ' + {{item.stalled}}
  caveat: "'; without an access log, it is unknown whether requests succeed' if {{item.server}} == 'Caddy' and {{item.requests}} == 0 else ''"
# A skipped item keeps its alert, and can be forgotten.
skip_if: "not is_missing({{item.silent}}) and {{item.silent}}"
critical_if: >-
  {{item.stalled}} != '' or {{variables.is_unreachable}}
  or ({{item.errors}} >= {{parameters.errors_min}} and {{item.error_percent}} >= {{parameters.errors_critical}})
warning_if: "{{item.errors}} >= {{parameters.errors_min}} and {{item.error_percent}} >= {{parameters.errors_warning}}"
unknown_if: "{{item.problem}} != ''"
recover_if: "{{item.error_percent}} <= {{parameters.errors_warning}} / 2"
ok_output: "{{item.server}} {{variables.status}} in {{item.name}}{{variables.caveat}}"
warning_output: "{{item.server}} {{variables.status}} in {{item.name}}"
critical_output: "{{item.server}} {{variables.status}} in {{item.name}}"
unknown_output: "{{item.problem}}"
# The restart of a backend must not alert.
attempts: 3
traits:
  intermittent: true
  explains_probes: [http-error, http-timeout]
explained_by:
  - { check: linux.frozen, critical: true }
  - check: nginx.answers
  - check: apache.answers
