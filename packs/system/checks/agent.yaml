summary: Invalid pack files, rejected reports and Raft
for_each: "agent_get_problems()"
when_missing: ok
interval: 1m
warning_if: "{{item.problem}} != ''"
warning_output: "{{item.problem}}"
missing_output: "{{item.resolved}}"
# Outlasts an edit, an election and the restart of a zone's agents.
for: 2m
traits:
  item_kind: agent-problem
