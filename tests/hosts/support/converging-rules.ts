/** Rule types with their parameters, in execution order. */
export type Rules = readonly (readonly [type: string, parameters: object])[];

/** Rules that change or remove what `convergingRules` created. */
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
