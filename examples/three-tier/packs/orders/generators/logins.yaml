summary: Only the application hosts may log in to PostgreSQL
if: "is_in_group('db')"
after: [postgresql]
path: /etc/postgresql/17/main/pg_hba.conf
template: logins.tpl
command: systemctl reload postgresql@17-main
