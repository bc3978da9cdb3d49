summary: Connection tracking table usage and overflows
if: "{{collector.kernel_limits.conntrack_percent}} >= 0"
interval: 60s
variables:
  used: "{{collector.kernel_limits.conntrack_percent}}"
  shown: "'%.1f' % {{variables.used}}"
  drops: "0 if is_missing({{collector.kernel_limits.conntrack_drops}}) else {{collector.kernel_limits.conntrack_drops}}"
  problem: >-
    'the conntrack table overflowed and dropped %d packets or new connections' % {{variables.drops}} if {{variables.drops}} > 0
    else '%s %% of the conntrack table is used (threshold %g %%)' % ({{variables.shown}}, {{parameters.conntrack_critical}})
critical_if: "{{variables.drops}} > 0 or {{variables.used}} >= {{parameters.conntrack_critical}}"
warning_if: "{{variables.used}} >= {{parameters.conntrack_warning}}"
unknown_if: "not is_missing({{collector.kernel_limits.conntrack_failure}})"
recover_if: "{{variables.used}} < {{parameters.conntrack_warning}} - 1"
ok_output: "{{variables.shown}} % of the conntrack table is used"
warning_output: "{{variables.shown}} % of the conntrack table is used (threshold {{parameters.conntrack_warning}} %); raise net.netfilter.nf_conntrack_max"
critical_output: "{{variables.problem}}; raise net.netfilter.nf_conntrack_max"
unknown_output: "it is unknown whether the conntrack table has overflowed: {{collector.kernel_limits.conntrack_failure}}"
attempts: 2
traits:
  names_subject: true
