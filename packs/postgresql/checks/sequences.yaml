summary: Sequences near their limit
if_group: postgresql
if: "len({{collector.postgresql_sequences.sequences}}) >= 0"
interval: 30s
for_each: "{{collector.postgresql_sequences.sequences}}"
variables:
  ending: "'' if is_missing({{item.silent}}) else ' in its log; a repair is not verified'"
skip_if: "not is_missing({{item.pending_reason}})"
critical_if: "{{item.percent}} >= {{parameters.sequence_critical}}"
warning_if: "{{item.percent}} >= {{parameters.sequence_warning}}"
unknown_if: "not is_missing({{item.is_list}})"
ok_output: "{{item.text}}"
warning_output: "{{item.text}}; inserts fail at the limit: widen the column and the sequence"
critical_output: "{{item.text}}; inserts fail at the limit: widen the column and the sequence"
unknown_output: "{{item.text}}"
when_missing: ok
missing_output: "PostgreSQL no longer reports {{item.name}} at or near its limit{{variables.ending}}"
