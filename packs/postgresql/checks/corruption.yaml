summary: Corrupt tables and indexes in the PostgreSQL log
if_group: postgresql
if: "len({{collector.postgresql_clusters.corruption}}) >= 0 and (is_missing({{collector.postgresql.available}}) or {{collector.postgresql.available}} == 1)"
interval: 30s
for_each: "{{collector.postgresql_clusters.corruption}}"
variables:
  status: >-
    'is checked only for corruption that it logs' if is_missing({{item.error}})
    else 'was replaced or removed'
critical_if: "not is_missing({{item.error}}) and not {{item.repaired}}"
ok_output: "{{item.name}} {{variables.status}}"
critical_output: "{{item.name}} is corrupt: {{item.error}}; restore the table or rebuild the index, then select Forget if the alert stays open"
when_missing: keep
