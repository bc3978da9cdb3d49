summary: Compliance rule drift
# The list is missing on nodes without such rules, so the check does not apply there.
if: "{{parameters.drift}} != 'none' and len(compliance_get_drifted_rules({{parameters.drift}})) >= 0"
interval: 1m
variables:
  drifted: "compliance_get_drifted_rules({{parameters.drift}})"
  shown: "string_join({{variables.drifted}}, '; ')"
warning_if: "len({{variables.drifted}}) > 0"
ok_output: "all rules are compliant"
warning_output: "{{variables.shown}}"
# Remediation is staggered across nodes and takes up to five minutes.
for: 10m
