/** One rule of each type, all non-compliant on the test host. */
export const DRIFTED = `
summary: x
mode: audit
rules:
  - archive: {file: /x.tar, directory: /, creates: /x}
  - authorized-keys: {user: me, keys: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAA"]}
  - auto-logout: {after: 15m}
  - command: {run: [touch, /x], creates: /x}
  - cron-job: {name: x, schedule: "@daily", command: x}
  - directory: {directory: /etc/site}
  - file-block: {file: /etc/hosts, block: x, start: "# a", end: "# b"}
  - file-content: {file: /etc/motd, content: x}
  - file-integrity: {files: {/etc/motd: "0000000000000000000000000000000000000000000000000000000000000000"}}
  - file-line: {file: /etc/motd, line: x}
  - file-rights: {file: /etc/passwd, permissions: "0600"}
  - firewall-rule: {chain: no-such-chain-here, rule: accept}
  - get-url: {url: https://127.0.0.1/x, file: /x}
  - git-checkout: {directory: /x, url: /y, commit: "0000000000000000000000000000000000000000"}
  - group: {name: web}
  - hosts-entry: {address: 10.0.0.1, names: [db]}
  - kernel-module: {module: no-such-module-here}
  - login-banner: {text: x}
  - motd: {text: x}
  - mount: {mount_point: /srv, device: tmpfs, type: tmpfs}
  - nfs-export: {directory: /srv, clients: [db]}
  - nfs-mount: {mount_point: /srv, server: nas, directory: /srv}
  - package: {packages: [nginx]}
  - repository: {name: x, url: https://127.0.0.1, key: -----BEGIN PGP PUBLIC KEY BLOCK-----}
  - resolver: {servers: [10.0.0.1]}
  - route: {to: 10.0.0.0/8, via: 10.0.0.1}
  - service: {service: no-such-service-here, running: true}
  - sshd: {settings: {PermitRootLogin: "no"}}
  - sudoers: {name: x, entry: x}
  - symlink: {link: /etc/localtime, target: x}
  - sysctl: {key: vm.swappiness, value: 1}
  - systemd-timer: {name: x, on_calendar: daily, command: /x}
  - user: {name: web}
`;
