summary: Connection tracking table usage
if: "{{collector.kernel_limits.conntrack_percent}} >= 0"
interval: 60s
variables:
  used: "{{collector.kernel_limits.conntrack_percent}}"
  shown: "'%.1f' % {{variables.used}}"
critical_if: "{{variables.used}} >= {{parameters.conntrack_critical}}"
warning_if: "{{variables.used}} >= {{parameters.conntrack_warning}}"
recover_if: "{{variables.used}} < {{parameters.conntrack_warning}} - 1"
ok_output: "{{variables.shown}} % of the conntrack table is used"
warning_output: "{{variables.shown}} % of the conntrack table is used (threshold {{parameters.conntrack_warning}} %); raise net.netfilter.nf_conntrack_max"
critical_output: "{{variables.shown}} % of the conntrack table is used (threshold {{parameters.conntrack_critical}} %); raise net.netfilter.nf_conntrack_max"
attempts: 2
traits:
  names_subject: true
