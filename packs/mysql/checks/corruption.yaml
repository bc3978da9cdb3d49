summary: Tables that are logged as corrupt or cannot be opened
if_group: mysql
if: "len({{collector.mysql_tables.corrupt}}) >= 0"
interval: 30s
for_each: "{{collector.mysql_tables.corrupt}}"
# A skipped item keeps its alert, and can be forgotten.
skip_if: "not is_missing({{item.pending_reason}}) or (not is_missing({{item.silent}}) and {{item.silent}})"
critical_if: "is_missing({{item.is_list}})"
unknown_if: "not is_missing({{item.is_list}})"
critical_output: "MySQL table {{item.name}} {{item.text}}; repair or restore the table, then select Forget if the alert stays open"
unknown_output: "{{item.text}}"
when_missing: ok
missing_output: "MySQL no longer reports {{item.name}} as corrupt"
