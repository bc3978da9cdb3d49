summary: Security rules that passed before
if: "{{parameters.drift}} != 'none' and len(compliance_get_rules('all', {{parameters.security_packs}})) > 0"
interval: 15s
for_each: "compliance_get_violations({{parameters.security_packs}})"
variables:
  passes: "{{item.state}} in ['compliant', 'fixed']"
  is_violation: "'parent_item' in {{item.value}}"
  status: "'passes' if {{variables.passes}} else 'is monitored for further violations'"
# A rule that never passed is not listed.
skip_if: "not {{variables.passes}} and not {{item.remembered}} and not {{variables.is_violation}}"
remember_if: "{{variables.passes}}"
warning_if: "({{item.remembered}} or {{variables.is_violation}}) and {{item.state}} == 'drifted'"
unknown_if: "not {{variables.passes}} and {{item.state}} != 'itemized'"
ok_output: 'the security rule "{{item.item_title}}" {{variables.status}}'
missing_output: 'a violation of "{{item.item_title}}" was fixed: {{item.subject}}'
warning_output: 'the security rule "{{item.item_title}}" no longer passes: {{item.detail}}'
unknown_output: 'the security rule "{{item.item_title}}" cannot be evaluated: {{item.detail}}'
# New drift is inspected again after 15 seconds, so a temporary state of a package upgrade is ignored.
attempts: 3
retry_interval: 10s
