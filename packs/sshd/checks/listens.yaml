summary: SSH server availability
if_group: sshd
# Skip hosts where sshd is installed but not expected to run.
if: "{{collector.sshd.available}} >= 0"
interval: 20s
critical_if: "{{collector.sshd.available}} == 0"
ok_output: "sshd is listening on port {{collector.sshd.ports}}"
critical_output: "sshd is not listening on port {{collector.sshd.ports}}: see systemctl status ssh"
attempts: 2
traits:
  names_subject: true
