summary: Transaction ID wraparound
if_group: postgresql
if: "{{collector.postgresql.xid_age}} >= 0"
interval: 5m
variables:
  shown: "'%.1f %%' % ({{collector.postgresql.xid_age}} / 21474836.48)"
critical_if: "{{collector.postgresql.xid_age}} >= {{parameters.xid_age_critical}}"
warning_if: "{{collector.postgresql.xid_age}} >= {{parameters.xid_age_warning}}"
ok_output: "{{variables.shown}} of PostgreSQL transaction IDs are used"
warning_output: "{{variables.shown}} of PostgreSQL transaction IDs are used: check what is blocking vacuum"
critical_output: "{{variables.shown}} of PostgreSQL transaction IDs are used; the server stops near 100 %: VACUUM FREEZE the oldest tables"
traits:
  names_subject: true
