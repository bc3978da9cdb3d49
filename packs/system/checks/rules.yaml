summary: Compliance rule drift
# The list is missing on nodes without such rules, so the check does not apply there.
if: "{{parameters.drift}} != 'none' and len(compliance_get_rules({{parameters.drift}}, kind='all')) >= 0"
interval: 1m
for_each: "compliance_get_rules({{parameters.drift}}, kind='all')"
warning_if: "{{item.state}} in ['drifted', 'error']"
recover_if: "{{item.state}} in ['compliant', 'fixed']"
ok_output: "{{item.name}}: {{item.state}}"
warning_output: "{{item.name}}: {{item.detail}}"
# Remediation is staggered across nodes and takes up to five minutes.
for: 10m
traits:
  item_kind: rule
