/** By pack, the built-in checks that report without items. `tests/packs/messages.test.ts` checks it. */
const CHECKS: Readonly<Record<string, string>> = {
  apache: 'answers workers',
  azure: 'maintenance',
  docker: 'answers',
  haproxy: 'answers connections',
  linux:
    'clock-sync conntrack cpu disks file-descriptors load-average memory oom-kills package-lists reboot-required updates',
  memcached: 'answers connections',
  mongodb: 'availability connections replication-lag',
  mysql: 'answers connections galera locks permissions',
  nginx: 'answers dropped',
  nut: 'answers',
  postfix: 'queue running stalled',
  postgresql: 'answers archiving connections locks permissions replication transactions wraparound',
  proxmox: 'availability',
  rabbitmq: 'alarms answers files permissions',
  redis: 'answers clients memory persistence replication writes',
  sshd: 'failed-logins listens',
  windows: 'cpu memory',
};

const IDS: ReadonlySet<string> = new Set(
  Object.entries(CHECKS).flatMap(([pack, names]) =>
    names.split(' ').map((name) => `${pack}.${name}`),
  ),
);

/** Whether the check's output is known to name its subject. */
export function isBuiltInCheck(check: string): boolean {
  return IDS.has(check);
}
