summary: Corrupt tables and indexes in the PostgreSQL log
if_group: postgresql
if: "len({{collector.postgresql_clusters.clusters}}) > 0 and (is_missing({{collector.postgresql.available}}) or {{collector.postgresql.available}} == 1)"
interval: 30s
for_each: "{{collector.postgresql_clusters.clusters}}"
skip_if: "is_missing({{item.corruption}})"
critical_if: "{{item.corruption}} != ''"
ok_output: "{{item.name}} is logging no corruption"
critical_output: "{{item.name}} has corrupt data: {{item.corruption}}; restore the table or rebuild the index"
