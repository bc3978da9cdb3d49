summary: An SSH server is installed
if: "file_exists('/etc/ssh/sshd_config')"
groups: [sshd]
interval: 60s
