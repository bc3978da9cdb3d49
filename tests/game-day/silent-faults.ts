import type { Fault } from './support/fault';
import {
  backend,
  debPackage,
  NAME_SERVER,
  proxiedSite,
  service,
  startLoop,
  unit,
} from './support/scripts';

function flagFile(path: string, content = '') {
  return { cause: `echo ${content} >${path}`, repair: `rm ${path}` };
}

function nginxSetting(text: string) {
  const path = '/etc/nginx/conf.d/broken.conf';
  return {
    cause: `echo '${text}' >${path}; systemctl reload nginx || :`,
    repair: `rm ${path}; systemctl reload nginx`,
  };
}

function stoppedUnit(item: string) {
  return {
    cause: `systemctl stop ${item}`,
    repair: `systemctl start ${item}`,
    check: 'linux.enabled-units',
    item,
    text: new RegExp(`${item} is enabled but stopped`),
  };
}

function sudoRule(user: string) {
  return {
    prepare: `useradd ${user}`,
    ...flagFile(`/etc/sudoers.d/${user}`, `'${user} ALL=(ALL) NOPASSWD: ALL'`),
    check: 'linux.privileges',
    item: `sudo:${user}`,
    text: new RegExp(`${user} may run any command as root with sudo, without a password`),
  };
}

function readOnlyDefault(value: string): string {
  return `cd /; su postgres -c "psql -c 'alter system set default_transaction_read_only = ${value}' -c 'select pg_reload_conf()'"`;
}

const FAULTS: readonly Omit<Fault, 'round'>[] = [
  {
    id: 'backend-frozen',
    host: 'h1',
    prepare: `${proxiedSite('cart', 8090)}\n${startLoop('cart', 'curl -s -m 1 127.0.0.1:8090/api')}`,
    cause: 'systemctl kill -s STOP cart',
    repair: 'systemctl kill -s CONT cart',
    check: 'linux.frozen',
    text: /cart\.service is frozen.*port 8091/,
    also: ['webserver.errors'],
  },
  {
    id: 'backend-deadlocked',
    host: 'h5',
    prepare: `${proxiedSite('cart', 8090)}\n${startLoop('cart', 'curl -s -m 1 127.0.0.1:8090/logo.png 127.0.0.1:8090/api')}`,
    ...flagFile('/run/cart.deadlock'),
    check: 'webserver.errors',
    text: /nginx gets no response from its backend.*\/api/,
  },
  {
    id: 'listen-queue-full',
    host: 'h3',
    prepare: `${backend('stock', 8092, 4)}\n${startLoop('stock', 'curl -s -m 1 127.0.0.1:8092')}`,
    ...flagFile('/run/stock.hang'),
    check: 'linux.frozen',
    text: /stock\.service is not accepting.*port 8092/,
  },
  {
    id: 'redis-rejects-writes',
    host: 'h1',
    cause: 'redis-cli config set min-replicas-to-write 1',
    repair: 'redis-cli config set min-replicas-to-write 0',
    check: 'redis.writes',
    text: /Redis rejects writes.*min-replicas-to-write/,
  },
  {
    id: 'postgresql-read-only',
    host: 'h1',
    cause: readOnlyDefault('on'),
    repair: readOnlyDefault('off'),
    check: 'postgresql.writes',
    text: /does not accept writes: default_transaction_read_only/,
  },
  {
    id: 'reload-failed',
    host: 'h5',
    ...nginxSetting('typo'),
    check: 'linux.reloads',
    item: 'nginx.service',
    text: /nginx\.service failed to reload/,
  },
  {
    id: 'reload-rejected',
    host: 'h3',
    ...nginxSetting('server { listen 127.0.0.1:5432; }'),
    check: 'webserver.reloads',
    text: /nginx failed to reload.*127\.0\.0\.1:5432/,
  },
  {
    id: 'postgresql-reload-rejected',
    host: 'h5',
    cause:
      'echo work_mem = lots >/etc/postgresql/17/main/conf.d/a.conf; systemctl reload postgresql',
    repair: 'rm /etc/postgresql/17/main/conf.d/a.conf; systemctl reload postgresql',
    check: 'postgresql.reloads',
    text: /failed to reload.*work_mem/,
  },
  {
    id: 'unit-file-invalid',
    host: 'h1',
    prepare: service('ledger'),
    cause:
      'sed -i s/ExecStart/ExecStrat/ /etc/systemd/system/ledger.service; systemctl daemon-reload',
    repair:
      'sed -i s/ExecStrat/ExecStart/ /etc/systemd/system/ledger.service; systemctl daemon-reload',
    check: 'linux.reloads',
    item: 'ledger.service',
    text: /ledger\.service has an invalid unit file/,
  },
  { id: 'sudo-rule', host: 'h2', ...sudoRule('deploy') },
  {
    id: 'sudo-rule-accepted',
    host: 'h3',
    ...sudoRule('release'),
    repair:
      "opsbro monitoring forget $(opsbro monitoring items --json | grep -om1 'sudo:release:[0-9a-f]*' | head -1)",
    isForgotten: true,
  },
  {
    id: 'sudo-group-joined',
    host: 'h2',
    prepare: 'useradd intern',
    cause: 'usermod -aG sudo intern',
    repair: 'gpasswd -d intern sudo',
    check: 'linux.privileges',
    item: 'intern',
    text: /intern \(group sudo\) may run any command as root/,
  },
  {
    id: 'root-key-added',
    host: 'h2',
    prepare: "mkdir -p /root/.ssh; ssh-keygen -q -t ed25519 -N '' -C visitor -f /root/visitor",
    cause: 'cp /root/visitor.pub /root/.ssh/authorized_keys',
    repair: 'rm /root/.ssh/authorized_keys',
    check: 'linux.privileges',
    item: 'ssh-key:root',
    text: /\(visitor\) may log in as root/,
  },
  {
    id: 'setuid-program',
    host: 'h2',
    cause: 'install -m 4755 /bin/true /usr/local/bin/helper',
    repair: 'rm /usr/local/bin/helper',
    check: 'linux.privileges',
    item: 'setuid:helper',
    text: /\/usr\/local\/bin\/helper is setuid root/,
  },
  {
    id: 'resolver-silent',
    host: 'h3',
    prepare: NAME_SERVER,
    ...flagFile('/run/names.mode', 'silent'),
    check: 'linux.resolver',
    text: /name server 127\.0\.0\.1 does not answer/,
  },
  {
    id: 'resolver-servfail',
    host: 'h5',
    prepare: NAME_SERVER,
    ...flagFile('/run/names.mode', '2'),
    check: 'linux.resolver',
    text: /name server 127\.0\.0\.1 returns SERVFAIL/,
  },
  { id: 'timer-stopped', host: 'h1', ...stoppedUnit('logrotate.timer') },
  {
    id: 'socket-stopped',
    host: 'h3',
    prepare: [
      unit('intake.service', '[Service]', 'ExecStart=sleep infinity'),
      unit(
        'intake.socket',
        '[Socket]',
        'ListenFIFO=/run/intake',
        '[Install]',
        'WantedBy=sockets.target',
      ),
      'systemctl enable --now intake.socket',
    ].join('\n'),
    ...stoppedUnit('intake.socket'),
  },
  {
    id: 'package-half-configured',
    host: 'h5',
    prepare: debPackage('reports', 'test -e /run/reports.fixed'),
    cause: '! dpkg -i /srv/reports.deb',
    repair: 'touch /run/reports.fixed; dpkg --configure -a',
    check: 'linux.packages',
    text: /package reports is half-configured/,
  },
  {
    id: 'run-full',
    host: 'h2',
    prepare: 'mount -o remount,size=64m /run',
    cause: '! cat /dev/zero >/run/fill',
    repair: 'rm /run/fill',
    check: 'linux.tmpfs',
    item: '/run',
    text: /\/run is 100 % full/,
  },
  {
    id: 'shm-inodes-exhausted',
    host: 'h3',
    prepare: 'mount -o remount,nr_inodes=200 /dev/shm',
    cause: 'cd /dev/shm; ! touch $(seq 200)',
    repair: 'rm /dev/shm/[0-9]*',
    check: 'linux.tmpfs',
    item: '/dev/shm',
    text: /\/dev\/shm uses 100 % of its inodes/,
  },
];

/** Faults after which every process is still there. They use the hosts that round 3 leaves on. */
export const SILENT_FAULTS: readonly Fault[] = FAULTS.map((fault) => ({ ...fault, round: 3 }));
