summary: Reloads that PostgreSQL has rejected
if_group: postgresql
if: "len({{collector.postgresql_clusters.clusters}}) > 0"
interval: 30s
for_each: "{{collector.postgresql_clusters.clusters}}"
warning_if: "{{item.reload_problem}} != ''"
ok_output: "{{item.name}} has loaded its configuration"
warning_output: "{{item.name}} failed to reload: {{item.reload_problem}}"
# A typo that is corrected at once must not alert.
attempts: 3
