summary: Collectors that stopped working
if: "len(collectors_get_outages()) > 0"
for_each: "collectors_get_outages()"
interval: 15s
variables:
  is_starvation: "{{item.name}} == 'cpu-starvation'"
  working: "'collectors no longer time out for lack of CPU time' if {{variables.is_starvation}} else 'collector %s is working' % {{item.name}}"
  failing: "{{item.problem}} if {{variables.is_starvation}} else 'collector %s is failing: %s' % ({{item.name}}, {{item.problem}})"
warning_if: "{{item.problem}} != ''"
ok_output: "{{variables.working}}"
warning_output: "{{variables.failing}}"
# Shorter than the wait for unknown checks, so that one message names the cause.
for: 135s
traits:
  item_kind: collector
  intermittent: true
