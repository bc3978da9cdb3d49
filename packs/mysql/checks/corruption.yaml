summary: Corrupt tables
if_group: mysql
if: "len({{collector.mysql_tables.corrupt}}) >= 0"
interval: 30s
for_each: "{{collector.mysql_tables.corrupt}}"
skip_if: "not is_missing({{item.pending_reason}})"
critical_if: "is_missing({{item.is_list}})"
unknown_if: "not is_missing({{item.is_list}})"
critical_output: "MySQL table {{item.name}} {{item.text}}; repair or restore the table"
unknown_output: "{{item.text}}"
when_missing: ok
missing_output: "MySQL no longer reports {{item.name}} as corrupt"
