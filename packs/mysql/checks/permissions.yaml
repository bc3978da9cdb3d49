summary: Permissions of the monitoring account
if_group: mysql
if: "{{collector.mysql.available}} == 1"
interval: 60s
warning_if: "not is_missing({{collector.mysql.missing_permission}})"
ok_output: "the MySQL account can read all monitored data"
warning_output: "MySQL: {{collector.mysql.missing_permission}}"
attempts: 3
traits:
  names_subject: true
