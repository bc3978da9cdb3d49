summary: SSH server hardening.
if: "{{parameters.look}} and system_get_os() == 'linux' and file_exists('/etc/ssh/sshd_config')"
mode: audit
interval: 10m
rules:
  - name: Root comes with a key, if at all
    title: SSH root login with a password is disabled
    why: "The root user name is known, so an attacker only has to guess the password."
    sshd: {refused: {PermitRootLogin: "^yes$"}, instead: {PermitRootLogin: prohibit-password}}
    environments: &reload
      # A reload ends a socket-activated sshd. During a restart, systemd keeps the port open.
      - {name: socket, if: "file_exists('/etc/systemd/system/sockets.target.wants/ssh.socket')", post_commands: [systemctl try-restart ssh]}
      - {name: debian, if: "file_exists('/etc/debian_version')", post_commands: [systemctl try-reload-or-restart ssh]}
      - {name: other, post_commands: [systemctl try-reload-or-restart sshd]}
  - name: No empty passwords
    title: SSH empty passwords are disabled
    why: "An account without a password would be open to the network."
    sshd: {refused: {PermitEmptyPasswords: "^yes$"}, instead: {PermitEmptyPasswords: "no"}}
    environments: *reload
  - name: Hosts vouch for nobody
    title: SSH host-based authentication is disabled
    why: "With host-based authentication, one compromised host gives access to all others."
    sshd: {refused: {HostbasedAuthentication: "^yes$"}, instead: {HostbasedAuthentication: "no"}}
    environments: *reload
  - name: Lists of trusted hosts are ignored
    title: SSH ignores .rhosts files
    why: "Users could define their own trusted hosts in .rhosts."
    sshd: {refused: {IgnoreRhosts: "^(?:no|shosts-only)$"}, instead: {IgnoreRhosts: "yes"}}
    environments: *reload
  - name: Users bring no environment
    title: SSH user environment is disabled
    why: "A variable such as LD_PRELOAD can bypass a forced command."
    sshd: {refused: {PermitUserEnvironment: '^yes$|(?:^|,)(?:\*|LD_)'}, instead: {PermitUserEnvironment: "no"}}
    environments: *reload
  - name: Rights of key files are looked at
    title: SSH StrictModes is enabled
    why: "Anyone who can write to an authorized_keys file can log in as its owner."
    sshd: {refused: {StrictModes: "^no$"}}
  - name: No windows are forwarded
    title: SSH X11 forwarding is disabled
    why: "X11 forwarding lets the server capture the client's keystrokes."
    sshd: {refused: {X11Forwarding: "^yes$"}, instead: {X11Forwarding: "no"}}
    environments: *reload
  - name: Forwarded ports stay on the machine
    title: SSH GatewayPorts is disabled
    why: "GatewayPorts exposes users' forwarded ports to the network."
    sshd: {refused: {GatewayPorts: "^(?:yes|clientspecified)$"}, instead: {GatewayPorts: "no"}}
    environments: *reload
  - name: Accounts that are locked stay out
    title: SSH uses PAM
    why: "Without PAM, account expiry and lockout are not enforced."
    if: "is_dir('/etc/pam.d')"
    sshd: {refused: {UsePAM: "^no$"}}
  - name: No broken ciphers
    title: No weak SSH ciphers
    why: "These ciphers are insecure and disabled by default."
    sshd: {refused: {Ciphers: "(?:arcfour|3des|blowfish|cast128)"}}
  - name: No broken checksums
    title: No weak SSH MACs
    why: "MD5 and 96-bit MACs no longer guarantee packet integrity."
    sshd: {refused: {MACs: "(?:md5|-96)"}}
