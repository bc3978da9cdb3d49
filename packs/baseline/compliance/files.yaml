summary: Ownership and permissions of security-sensitive files.
if: "{{parameters.look}} and system_get_os() == 'linux'"
mode: audit
interval: 10m
rules:
  - name: The list of users
    title: Permissions on /etc/passwd
    why: "Write access to /etc/passwd grants root."
    file-rights: {file: /etc/passwd, owner: root, group: root, permissions: "0644"}
  - name: The list of groups
    title: Permissions on /etc/group
    why: "Write access to /etc/group grants root through the sudo or docker group."
    file-rights: {file: /etc/group, owner: root, group: root, permissions: "0644"}
  - name: Passwords
    title: Permissions on /etc/shadow
    why: "Readable password hashes can be cracked offline."
    file-rights: {file: /etc/shadow, owner: root}
    environments:
      - name: Debian family
        if: "file_exists('/etc/debian_version')"
        parameters: {group: shadow, permissions: "0640"}
      - name: Red Hat family
        if: "file_exists('/etc/redhat-release')"
        parameters: {group: root, permissions: "0000"}
  - name: Passwords of groups
    title: Permissions on /etc/gshadow
    why: "Readable group password hashes can be cracked offline."
    file-rights: {file: /etc/gshadow, owner: root}
    environments:
      - name: Debian family
        if: "file_exists('/etc/debian_version')"
        parameters: {group: shadow, permissions: "0640"}
      - name: Red Hat family
        if: "file_exists('/etc/redhat-release')"
        parameters: {group: root, permissions: "0000"}
  - name: The rules of sudo
    title: Permissions on /etc/sudoers
    why: "One added line in /etc/sudoers grants root without a password."
    if: "file_exists('/etc/sudoers')"
    file-rights: {file: /etc/sudoers, owner: root, group: root, permissions: "0440"}
  - name: Rules of sudo beside the main file
    title: Permissions on /etc/sudoers.d
    why: "Write access to /etc/sudoers.d allows adding any sudo rule."
    if: "file_exists('/etc/sudoers.d')"
    file-rights: {file: /etc/sudoers.d, owner: root, group: root, permissions: "0750"}
  - name: The configuration of the SSH server
    title: Permissions on /etc/ssh/sshd_config
    why: "The SSH server configuration reveals who can log in and how."
    if: "file_exists('/etc/ssh/sshd_config')"
    file-rights: {file: /etc/ssh/sshd_config, owner: root, group: root, permissions: "0600"}
  - name: The table of jobs
    title: Permissions on /etc/crontab
    why: "Cron jobs run as root, and their commands often contain keys and host names."
    if: "file_exists('/etc/crontab')"
    file-rights: {file: /etc/crontab, owner: root, group: root, permissions: "0600"}
  - name: Jobs of packages
    title: Permissions on /etc/cron.d
    why: "Cron jobs run as root, and their commands often contain keys and host names."
    if: "is_dir('/etc/cron.d')"
    file-rights: {file: /etc/cron.d, owner: root, group: root, permissions: "0700"}
  - name: Hourly jobs
    title: Permissions on /etc/cron.hourly
    why: "Cron jobs run as root, and their commands often contain keys and host names."
    if: "is_dir('/etc/cron.hourly')"
    file-rights: {file: /etc/cron.hourly, owner: root, group: root, permissions: "0700"}
  - name: Daily jobs
    title: Permissions on /etc/cron.daily
    why: "Cron jobs run as root, and their commands often contain keys and host names."
    if: "is_dir('/etc/cron.daily')"
    file-rights: {file: /etc/cron.daily, owner: root, group: root, permissions: "0700"}
  - name: Weekly jobs
    title: Permissions on /etc/cron.weekly
    why: "Cron jobs run as root, and their commands often contain keys and host names."
    if: "is_dir('/etc/cron.weekly')"
    file-rights: {file: /etc/cron.weekly, owner: root, group: root, permissions: "0700"}
  - name: Monthly jobs
    title: Permissions on /etc/cron.monthly
    why: "Cron jobs run as root, and their commands often contain keys and host names."
    if: "is_dir('/etc/cron.monthly')"
    file-rights: {file: /etc/cron.monthly, owner: root, group: root, permissions: "0700"}
  - name: The home of root
    title: Permissions on /root
    why: "The /root directory contains keys, shell history and notes that can give access to other systems."
    file-rights: {file: /root, owner: root, group: root, permissions: "0700"}
  - name: The shared directory for files of the moment
    title: Permissions on /tmp
    why: "Without the sticky bit, any user can delete or replace other users' temporary files."
    file-rights: {file: /tmp, owner: root, permissions: "1777"}
  - name: The shared directory that outlives a start
    title: Permissions on /var/tmp
    why: "Without the sticky bit, any user can delete or replace other users' temporary files."
    file-rights: {file: /var/tmp, owner: root, permissions: "1777"}
