summary: Successful web responses, compared with their usual share
if: "{{collector.webserver_errors.source_count}} > 0"
interval: 1m
for_each: "{{collector.webserver_errors.sources}}"
skip_if: "is_missing({{item.success_percent}})"
variables:
  share: >-
    compare_with_history('successful responses', {{item.success_percent}}, 'below', unit='%',
    factor={{parameters.success_factor}})
  # A scanner lowers the share, but not the number.
  number: >-
    compare_with_history('successes', {{item.successes_per_minute}}, 'below', unit='a minute',
    factor={{parameters.success_factor}}, margin={{parameters.success_min}})
warning_if: "{{variables.share.unusual}} and {{variables.number.unusual}}"
ok_output: "{{item.server}} {{variables.share.text}} in {{item.name}}"
warning_output: "{{item.server}} returns errors or redirects instead of {{variables.share.text}}; see {{item.name}}"
traits:
  names_subject: true
  gates_changes: false
  intermittent: true
explained_by:
  - { check: webserver.errors, same_item: true }
  - check: webserver.success-ratio
  - check: nginx.answers
  - check: apache.answers
  - check: haproxy.answers
  - check: reachability.nginx
  - check: reachability.apache
  - check: reachability.haproxy
  - check: reachability.caddy
  - { check: linux.frozen, critical: true }
