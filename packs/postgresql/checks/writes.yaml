summary: PostgreSQL primaries that reject writes
if_group: postgresql
if: "len({{collector.postgresql_clusters.clusters}}) >= 0"
interval: 30s
for_each: "{{collector.postgresql_clusters.clusters}}"
# A server that has never been writable is read-only on purpose.
skip_if: "{{item.write_problem}} != '' and not {{item.remembered}}"
remember_if: "{{item.write_problem}} == '' and not {{item.standby}}"
critical_if: "{{item.remembered}} and not {{item.standby}} and {{item.write_problem}} != ''"
variables:
  role: "'is a standby' if {{item.standby}} else 'is not blocking writes server-wide'"
ok_output: "{{item.name}} {{variables.role}}"
critical_output: "{{item.name}} does not accept writes: {{item.write_problem}}"
# A cluster that stops has not become writable.
when_missing: keep
# A switchover must not alert.
attempts: 3
