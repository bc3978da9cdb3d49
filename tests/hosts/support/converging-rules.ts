/** Rule types with their parameters, in execution order. */
export type Rules = readonly (readonly [type: string, parameters: object])[];

/** Test resources that the rules download. */
interface Site {
  readonly key: string;
  readonly url: string;
  readonly sha256: string;
  readonly commit: string;
  readonly gateway: string;
}

const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAA ada';

/** Every rule type, each with something to remediate on a fresh Debian. */
export function makingRules({ key, url, sha256, commit, gateway }: Site): Rules {
  return [
    ['group', { name: 'web', gid: 2000 }],
    ['user', { name: 'web', uid: 2000, gid: 2000, display_name: 'Web', home_dir: '/home/web' }],
    ['directory', { directory: '/home/web', owner: 'web', group: 'web', permissions: '2750' }],
    ['authorized-keys', { user: 'web', keys: [KEY], exclusive: true }],
    ['sudoers', { name: 'web', entry: 'web ALL=(root) NOPASSWD: /usr/bin/true' }],
    ['repository', { name: 'site', url: 'file:///srv/site', suite: './', key }],
    ['package', { packages: ['site-tool'], at_least: '1.0' }],
    ['service', { service: 'ssh', running: true, enabled: true }],
    ['sshd', { settings: { PermitRootLogin: 'no', MaxAuthTries: 4 } }],
    ['systemd-timer', { name: 'nightly', on_calendar: '2099-01-01', command: '/bin/true' }],
    ['cron-job', { name: 'nightly', schedule: '@daily', command: '/bin/true' }],
    ['get-url', { url, sha256, file: '/opt/site.tar' }],
    ['file-integrity', { files: { '/opt/site.tar': sha256 } }],
    ['archive', { file: '/opt/site.tar', directory: '/opt', creates: '/opt/skel/.profile' }],
    ['git-checkout', { directory: '/opt/code', url: '/srv/origin', commit }],
    ['command', { run: ['touch', '/opt/done'], creates: '/opt/done' }],
    ['file-content', { file: '/etc/site.conf', content: 'one' }],
    ['file-line', { file: '/etc/login.defs', line: 'UMASK 027', match: '^UMASK' }],
    ['file-block', { file: '/etc/profile', block: 'true', start: '# from', end: '# to' }],
    ['file-rights', { file: '/etc/site.conf', group: 'web', permissions: '0640' }],
    ['symlink', { link: '/opt/current', target: 'code' }],
    ['auto-logout', { after: '15m' }],
    ['motd', { text: 'Welcome' }],
    ['login-banner', { text: 'Keep out' }],
    ['hosts-entry', { address: '10.0.0.1', names: ['db'] }],
    ['resolver', { servers: ['127.0.0.9'], search: ['example.org'] }],
    ['route', { to: '10.9.0.0/16', via: gateway }],
    ['route', { to: 'fd00:9::/64', device: 'eth0' }],
    ['firewall-rule', { rule: 'tcp dport { 443, 22 } accept' }],
    // Scoped to the container's network namespace.
    ['sysctl', { key: 'net.ipv4.ip_local_port_range', value: '20000 50000' }],
    ['mount', { mount_point: '/mnt', device: 'tmpfs', type: 'tmpfs', options: 'size=1m,noexec' }],
    ['nfs-export', { directory: '/mnt', clients: ['10.0.0.0/8(ro,fsid=1,no_subtree_check)'] }],
    // A container cannot load kernel modules or NFS, so these two only change files.
    ['kernel-module', { module: 'no-such-module-here', loaded: false }],
    ['nfs-mount', { mount_point: '/media', present: false }],
  ];
}

/** Rules that change or remove what `makingRules` created. */
export const UNMAKING_RULES: Rules = [
  ['user', { name: 'web', shell: '/usr/sbin/nologin' }],
  ['authorized-keys', { user: 'web', keys: [], exclusive: true }],
  ['sudoers', { name: 'web', present: false }],
  ['package', { packages: ['site-tool'], installed: false }],
  ['service', { service: 'ssh', running: false, enabled: false }],
  ['systemd-timer', { name: 'nightly', present: false }],
  ['cron-job', { name: 'nightly', present: false }],
  ['command', { run: ['rm', '/opt/done'], creates: '/opt/done', present: false }],
  ['file-line', { file: '/etc/login.defs', line: 'UMASK 027', present: false }],
  ['symlink', { link: '/opt/current', target: 'skel' }],
  ['hosts-entry', { address: '10.0.0.1', names: ['db'], present: false }],
  ['route', { to: '10.9.0.0/16', present: false }],
  ['route', { to: 'fd00:9::/64', present: false }],
  ['firewall-rule', { rule: 'tcp dport { 443, 22 } accept', present: false }],
  ['nfs-export', { directory: '/mnt', present: false }],
  ['mount', { mount_point: '/mnt', present: false }],
];
