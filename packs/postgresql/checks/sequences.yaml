summary: Sequences near their limit
if_group: postgresql
if: "len({{collector.postgresql_sequences.sequences}}) >= 0"
interval: 30s
for_each: "{{collector.postgresql_sequences.sequences}}"
variables:
  advice: "'' if is_missing({{item.silent}}) else ', then select Forget if the alert stays open'"
# A skipped item keeps its alert, and can be forgotten.
skip_if: "not is_missing({{item.pending_reason}}) or (not is_missing({{item.silent}}) and {{item.silent}})"
critical_if: "{{item.percent}} >= {{parameters.sequence_critical}}"
warning_if: "{{item.percent}} >= {{parameters.sequence_warning}}"
unknown_if: "not is_missing({{item.is_list}})"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}; inserts fail at the limit: widen the column and the sequence"
critical_output: "{{item.text}}; inserts fail at the limit: widen the column and the sequence{{variables.advice}}"
unknown_output: "{{item.text}}"
when_missing: ok
missing_output: "PostgreSQL no longer reports {{item.name}} at or near its limit"
