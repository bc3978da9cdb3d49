summary: Collectors that stopped working
if: "len(collectors_get_outages()) > 0"
for_each: "collectors_get_outages()"
interval: 15s
warning_if: "{{item.problem}} != ''"
ok_output: "collector {{item.name}} is working"
warning_output: "collector {{item.name}} is failing: {{item.problem}}"
# Shorter than the wait for unknown checks, so that one message names the cause.
for: 135s
traits:
  item_kind: collector
  intermittent: true
