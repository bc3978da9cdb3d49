summary: Auto-increment columns and sequences near their limit
if_group: mysql
if: "len({{collector.mysql_tables.sequences}}) >= 0"
interval: 30s
for_each: "{{collector.mysql_tables.sequences}}"
skip_if: "not is_missing({{item.pending_reason}})"
critical_if: "{{item.percent}} >= {{parameters.sequence_critical}}"
warning_if: "{{item.percent}} >= {{parameters.sequence_warning}}"
unknown_if: "not is_missing({{item.is_list}})"
ok_output: "MySQL {{item.text}}"
warning_output: "MySQL {{item.text}}; inserts fail at the limit: widen its type"
critical_output: "MySQL {{item.text}}; inserts fail at the limit: widen its type"
unknown_output: "{{item.text}}"
when_missing: ok
missing_output: "MySQL no longer reports {{item.name}} at or near its limit"
