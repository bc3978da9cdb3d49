import type { Fault } from './support/fault';
import { debPackage, service, startLoop, stopLoop, unit } from './support/scripts';

const UNITS = '/etc/systemd/system';
const POSTGRESQL = '$(ls /usr/lib/postgresql)';

function deletedUnit(item: string, folder: string = UNITS) {
  return {
    cause: `mv ${folder}/${item} /root; systemctl stop ${item}; systemctl daemon-reload`,
    repair: `mv /root/${item} ${folder}; systemctl daemon-reload; systemctl start ${item}`,
    item,
  };
}

/** Installs a package with an enabled service. As with Debian's, its removal leaves the link. */
function packagedService(name: string): string {
  const files = String.raw`mkdir -p usr/lib/systemd/system
    printf '[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n' >usr/lib/systemd/system/${name}.service`;
  return `${debPackage(name, `systemctl enable --now ${name}`, files)}\ndpkg -i /srv/${name}.deb`;
}

const FAULTS: readonly Omit<Fault, 'round'>[] = [
  {
    id: 'unit-file-deleted',
    host: 'h2',
    prepare: service('invoices'),
    ...deletedUnit('invoices.service'),
    check: 'linux.services',
    text: /invoices\.service is not running; it is still enabled, but its unit file was deleted/,
  },
  {
    id: 'packaged-unit-file-deleted',
    host: 'h3',
    prepare: packagedService('catalog'),
    ...deletedUnit('catalog.service', '/usr/lib/systemd/system'),
    check: 'linux.services',
    text: /catalog\.service is not running.*unit file was deleted/,
  },
  {
    id: 'timer-file-deleted',
    host: 'h2',
    prepare: [
      unit('export.service', '[Service]', 'Type=oneshot', 'ExecStart=true'),
      unit('export.timer', '[Timer]', 'OnCalendar=yearly', '[Install]', 'WantedBy=timers.target'),
      'systemctl enable --now export.timer',
    ].join('\n'),
    ...deletedUnit('export.timer'),
    check: 'linux.enabled-units',
    text: /export\.timer is enabled but stopped; restore its deleted unit file/,
  },
  {
    id: 'learned-service-stopped',
    host: 'h3',
    prepare: `${service('preview')}; systemctl disable preview`,
    cause: 'systemctl stop preview',
    repair: 'opsbro monitoring forget preview.service',
    check: 'linux.services',
    item: 'preview.service',
    text: /preview\.service is not running\. It is not enabled.*select Forget/,
    isForgotten: true,
  },
  {
    id: 'slow-crash-loop',
    host: 'h2',
    prepare: service('thumbnails', 'sleep infinity', 'Restart=always', 'LimitCORE=0'),
    cause: startLoop('thumbnails', 'systemctl kill -s SEGV thumbnails; sleep 50'),
    repair: `${stopLoop('thumbnails')}; systemctl restart thumbnails`,
    check: 'linux.crash-loops',
    item: 'thumbnails.service',
    text: /thumbnails\.service is restarting repeatedly: killed by signal 11 \(SIGSEGV\)/,
  },
  {
    id: 'file-system-replaced',
    host: 'h2',
    disk: { path: '/uploads', inFstab: true },
    cause: 'umount /uploads; mount -t tmpfs -o size=8m tmpfs /uploads',
    repair: 'umount /uploads; mount /uploads',
    check: 'linux.mounts',
    item: '/uploads',
    text: /\/uploads has a different file system than before.*select Forget/,
  },
  {
    id: 'file-system-not-declared',
    host: 'h3',
    disk: { path: '/vault', inFstab: true },
    cause: `sed -i 's|^[^ ]* /vault |UUID=0b5e55ed-0000-4000-8000-000000000001 /vault |' /etc/fstab`,
    repair: 'sed -i "s|^[^ ]* /vault |$(findmnt -no SOURCE /vault) /vault |" /etc/fstab',
    check: 'linux.mounts',
    item: '/vault',
    text: /\/vault has the wrong file system: .* is not the configured UUID=0b5e55ed/,
  },
  {
    id: 'cron-program-missing',
    host: 'h3',
    prepare: `cp /bin/true /usr/local/bin/dump-orders
      echo '0 3 * * * root /usr/local/bin/dump-orders >/dev/null 2>&1' >/etc/cron.d/orders`,
    cause: 'rm /usr/local/bin/dump-orders',
    repair: 'cp /bin/true /usr/local/bin/dump-orders',
    check: 'linux.cron-jobs',
    item: 'dump-orders',
    text: /\/etc\/cron\.d\/orders:1 calls \/usr\/local\/bin\/dump-orders, which was not found/,
  },
];

/** Faults in which a host departs from its configuration. They precede the reboots of round 2. */
export const INTENT_FAULTS: readonly Fault[] = FAULTS.map((fault) => ({ ...fault, round: 1 }));

/** The same changes made on purpose: a set-up of the routine host, and its steps. */
export const INTENT_ROUTINE = {
  host: 'routine',
  disk: { path: '/retired', inFstab: true },
  prepare: [
    service('legacy'),
    service('importer'),
    service('resizer', 'sleep infinity', 'Restart=always', 'LimitCORE=0'),
    packagedService('trial'),
    `pg_createcluster --start ${POSTGRESQL} scratch -- --no-sync`,
    'mkdir -p /mnt/snapshot; mount --bind -o ro /retired /mnt/snapshot',
  ].join('\n'),
  steps: {
    'guarded cron job': `echo '0 3 * * * root test -x /usr/bin/gone && /usr/bin/gone' >/etc/cron.d/gone`,
    'single crash': 'systemctl kill -s SEGV resizer',
    'retired services': `systemctl disable --now legacy importer; rm ${UNITS}/importer.service; systemctl daemon-reload`,
    'package removal that leaves its link':
      'systemctl stop trial; dpkg -r trial; systemctl daemon-reload',
    'dropped cluster': `pg_dropcluster --stop ${POSTGRESQL} scratch`,
    'unmounted snapshot and remounted disk': 'umount /mnt/snapshot /retired; mount /retired',
    'retired disk': `sed -i '\\| /retired |d' /etc/fstab; umount /retired`,
  },
} as const;
