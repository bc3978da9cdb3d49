summary: Failed password logins
if_group: sshd
if: "{{parameters.failed_logins_warning}} > 0"
interval: 60s
variables:
  shown: "'%.1f' % {{collector.sshd.failed_logins_per_minute}}"
warning_if: "{{collector.sshd.failed_logins_per_minute}} >= {{parameters.failed_logins_warning}}"
ok_output: "{{variables.shown}} failed SSH logins per minute"
warning_output: "{{variables.shown}} failed SSH logins per minute (threshold {{parameters.failed_logins_warning}} for ten minutes): see journalctl -t sshd -t sshd-session, or lastb"
for: 10m
traits:
  names_subject: true
