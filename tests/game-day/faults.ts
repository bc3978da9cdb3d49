import { SILENT_FAULTS } from './silent-faults';
import type { Fault } from './support/fault';
import { localCheck, service, site, startLoop, stopLoop, tlsSite, unit } from './support/scripts';

function fullDisk(path: string) {
  return {
    disk: { path, inFstab: true },
    cause: `! cat /dev/zero >${path}/fill`,
    repair: `rm ${path}/fill`,
    check: 'linux.disks',
    item: path,
    text: new RegExp(`${path} is [\\d.]+ % full`),
  };
}

function readOnlyDisk(path: string, inFstab: boolean) {
  return {
    disk: { path, inFstab },
    cause: `mount -o remount,ro ${path}`,
    repair: `mount -o remount,rw ${path}`,
    check: 'linux.read-only',
    item: path,
    text: new RegExp(`${path} .*read-only`),
  };
}

function stopped(name: string) {
  return { cause: `systemctl stop ${name}`, repair: `systemctl start ${name}` };
}

function stoppedService(name: string) {
  const item = `${name}.service`;
  return {
    ...stopped(name),
    check: 'linux.services',
    item,
    text: new RegExp(`${item} is not running`),
  };
}

function failedJob(name: string, code: number) {
  const item = `${name}.service`;
  const command = `ExecStart=sh -c '[ -e /run/${name}.fixed ] || exit ${code}'`;
  return {
    prepare: unit(item, '[Service]', 'Type=oneshot', command),
    cause: `! systemctl start ${name}`,
    repair: `touch /run/${name}.fixed; systemctl start ${name}`,
    check: 'linux.failed-units',
    item,
    text: new RegExp(`${item}.*(?:code|status) ${code}`),
  };
}

function certificate(name: string, port: number, days: number) {
  const valid = tlsSite(name, port, 365);
  return {
    prepare: valid,
    cause: tlsSite(name, port, days),
    repair: valid,
    check: 'webserver.certificates',
    item: `/etc/ssl/${name}.pem`,
  };
}

function sshdSetting(line: string) {
  const path = `/etc/ssh/sshd_config.d/${line.split(' ')[0]}.conf`;
  return {
    cause: `echo ${line} >${path}; systemctl reload ssh`,
    repair: `rm ${path}; systemctl reload ssh`,
    check: 'system.security',
    text: new RegExp(line.split(' ')[0], 'i'),
  };
}

function firewall(table: string, hook: 'input' | 'output', rule: string) {
  return {
    cause: `nft 'table inet ${table} { chain block { type filter hook ${hook} priority 0; ${rule}; }; }'`,
    repair: `nft delete table inet ${table}`,
  };
}

const NGINX_STOPPED = { ...stopped('nginx'), check: 'nginx.answers', text: /nginx.*refused/i };
const SERVER_BLOCKED = firewall('uplink', 'output', 'tcp dport 7788 drop');
const API_UP = site('api', 'listen 8080; return 200;');
const SHOP_UP = site('shop', 'listen 8081; access_log off; return 200;');
const START_WORKER =
  'start-stop-daemon --start --background --exec /usr/local/bin/worker -- infinity';

/** No two faults have the same host, check and item, so every notification belongs to one. */
export const FAULTS: readonly Fault[] = [
  { id: 'nginx-stopped', round: 1, host: 'h2', ...NGINX_STOPPED },
  {
    id: 'redis-killed',
    round: 1,
    host: 'h3',
    prepare: `mkdir /etc/systemd/system/redis-server.service.d\n${unit('redis-server.service.d/once.conf', '[Service]', 'Restart=no')}`,
    cause: 'systemctl kill -s KILL redis-server',
    repair: 'systemctl start redis-server',
    check: 'redis.answers',
    text: /redis.*refused/i,
    also: ['linux.failed-units'],
  },
  {
    id: 'postgresql-stopped',
    round: 1,
    host: 'h4',
    ...stopped('postgresql'),
    check: 'postgresql.answers',
    text: /postgresql.*(?:refused|not running|socket)/i,
  },
  {
    id: 'sshd-stopped',
    round: 1,
    host: 'h4',
    ...stopped('ssh'),
    check: 'sshd.listens',
    text: /ssh.*22/i,
  },
  { id: 'cron-stopped', round: 1, host: 'h2', ...stoppedService('cron') },
  { id: 'unit-failed', round: 1, host: 'h2', ...failedJob('import', 3) },
  {
    id: 'timer-job-failed',
    round: 1,
    host: 'h2',
    after: 'unit-failed',
    ...failedJob('backup', 4),
    cause: 'systemd-run --unit backup.service --on-active=1 --timer-property=AccuracySec=1',
  },
  {
    id: 'crash-loop',
    round: 1,
    host: 'h5',
    prepare: service(
      'queue',
      "sh -c '[ ! -e /run/queue.broken ] && exec sleep infinity'",
      'Restart=always',
      'RestartSec=3',
    ),
    cause: 'touch /run/queue.broken; systemctl kill queue',
    // A restart that coincides with an automatic one may keep NRestarts, and recover after an hour.
    repair:
      'rm /run/queue.broken; for verb in restart reset-failed restart; do systemctl $verb queue; done',
    check: 'linux.crash-loops',
    item: 'queue',
    text: /queue.*restart/,
  },
  {
    id: 'restart-delayed',
    round: 1,
    host: 'h2',
    prepare: service('indexer', 'sleep infinity', 'Restart=always', 'RestartSec=900'),
    cause: 'systemctl kill -s KILL indexer',
    repair: 'systemctl restart indexer',
    check: 'linux.failed-units',
    item: 'indexer.service',
    text: /indexer\.service.*signal 9/,
    also: ['linux.services'],
  },
  { id: 'disk-full', round: 1, host: 'h2', ...fullDisk('/data') },
  { id: 'second-disk-full', round: 1, host: 'h2', after: 'disk-full', ...fullDisk('/archive') },
  {
    id: 'full-disk-unmounted',
    round: 1,
    host: 'h2',
    after: 'disk-full',
    cause: 'umount /data',
    repair: 'mount /data',
    check: 'linux.mounts',
    item: '/data',
    text: /\/data is not mounted/,
  },
  {
    id: 'inodes-exhausted',
    round: 1,
    host: 'h3',
    disk: { path: '/spool', inFstab: true },
    cause: 'cd /spool; ! touch $(seq 600)',
    repair: 'rm /spool/[0-9]*',
    check: 'linux.inodes',
    item: '/spool',
    text: /\/spool.*inodes/,
  },
  { id: 'read-only', round: 1, host: 'h3', ...readOnlyDisk('/uploads', true) },
  { id: 'read-only-outside-fstab', round: 1, host: 'h1', ...readOnlyDisk('/scratch', false) },
  {
    id: 'nginx-502',
    round: 1,
    host: 'h3',
    prepare: `${API_UP}\n${startLoop('traffic', "curl -s 'http://127.0.0.1:8080/[1-3]'")}`,
    cause: site('api', 'listen 8080; location / { proxy_pass http://127.0.0.1:9; }'),
    repair: API_UP,
    check: 'webserver.errors',
    text: /nginx returned 5xx/,
  },
  {
    id: 'certificate-expiring',
    round: 1,
    host: 'h5',
    ...certificate('www', 443, 2),
    text: /www\.pem.*expires in [12] days?/,
  },
  {
    id: 'certificate-expired',
    round: 1,
    host: 'h5',
    after: 'certificate-expiring',
    ...certificate('mail', 8443, 0),
    text: /mail\.pem.*expired/,
  },
  {
    id: 'uid-0-user',
    round: 1,
    host: 'h2',
    cause: 'useradd -o -u 0 toor',
    repair: 'userdel -f toor',
    check: 'system.security',
    item: 'UID 0',
    text: /toor/,
  },
  { id: 'root-login-permitted', round: 1, host: 'h3', ...sshdSetting('PermitRootLogin yes') },
  {
    id: 'empty-password',
    round: 1,
    host: 'h4',
    prepare: 'useradd guest',
    cause: 'passwd -d guest',
    repair: "usermod -p '!' guest",
    check: 'system.security',
    text: /guest/,
  },
  {
    id: 'log-errors-after-rotation',
    round: 1,
    host: 'h4',
    prepare: 'echo started >/var/log/app.log',
    async configure(fleet) {
      await fleet.act('h4', 'opsbro agent allow logs');
      const log = { source: '/var/log/app.log', pattern: 'ERROR', window: '1m' };
      await fleet.call('packs.saveWatch', {
        name: 'app-log',
        definition: { summary: 'Application errors', nodes: ['h4'], log },
      });
    },
    cause: `mv /var/log/app.log /var/log/app.log.1\n${startLoop('errors', 'echo ERROR >>/var/log/app.log')}`,
    repair: stopLoop('errors'),
    check: 'custom.app-log',
    text: /app\.log.*matched "ERROR"/,
  },
  {
    id: 'process-missing',
    round: 1,
    host: 'h5',
    prepare: `cp /bin/sleep /usr/local/bin/worker; ${START_WORKER}`,
    configure: (fleet) =>
      fleet.call('packs.saveWatch', {
        name: 'worker',
        definition: { summary: 'Worker', nodes: ['h5'], running: { processes: ['worker'] } },
      }),
    cause: 'start-stop-daemon --stop --exec /usr/local/bin/worker',
    repair: START_WORKER,
    check: 'custom.worker',
    text: /process worker is not running/,
  },
  {
    id: 'ping-lost',
    round: 1,
    host: 'h3',
    ...firewall('ping', 'input', 'icmp type echo-request drop'),
    configure: (fleet) =>
      fleet.call('monitors.save', {
        name: 'gateway',
        definition: { type: 'ping', target: fleet.host('h3').address, nodes: ['h1'] },
      }),
    check: 'monitors.gateway',
    isFleetWide: true,
    text: /no reply from/,
  },
  {
    id: 'http-503',
    round: 1,
    host: 'h1',
    prepare: SHOP_UP,
    configure: (fleet) =>
      fleet.call('monitors.save', {
        name: 'shop',
        definition: {
          type: 'http',
          target: `http://${fleet.host('h1').address}:8081/`,
          nodes: ['h1'],
        },
      }),
    cause: site('shop', 'listen 8081; access_log off; return 503;'),
    repair: SHOP_UP,
    check: 'monitors.shop',
    isFleetWide: true,
    text: /shop.*503/,
  },
  {
    id: 'plugin-critical',
    round: 1,
    host: 'h1',
    prepare: 'date >/srv/export.csv',
    configure: localCheck('export', {
      summary: 'Export',
      run: [
        '/usr/lib/nagios/plugins/check_file_age',
        '-w',
        '9000',
        '-c',
        '9000',
        '-f',
        '/srv/export.csv',
      ],
    }),
    cause: 'rm /srv/export.csv',
    repair: 'date >/srv/export.csv',
    check: 'local.export',
    text: /not found.*export\.csv/,
  },
  {
    id: 'relapse',
    round: 1,
    host: 'h4',
    prepare: service('search'),
    ...stoppedService('search'),
    relapses: true,
  },

  {
    id: 'postgresql-frozen',
    round: 2,
    host: 'h2',
    cause: 'systemctl kill -s STOP postgresql@17-main',
    repair: 'systemctl kill -s CONT postgresql@17-main',
    check: 'postgresql.answers',
    text: /postgresql.*(?:timed out|timeout)/i,
    also: ['linux.frozen'],
  },
  {
    id: 'collector-denied',
    round: 2,
    host: 'h2',
    cause: 'redis-cli config set requirepass secret; redis-cli -a secret client kill type normal',
    repair: "redis-cli -a secret config set requirepass ''",
    check: 'system.collectors',
    item: 'redis',
    text: /redis.*password/i,
  },
  {
    id: 'plugin-removed',
    round: 2,
    host: 'h1',
    prepare: 'cp /bin/true /usr/local/bin/check_orders',
    configure: localCheck('orders', { summary: 'Orders', run: ['check_orders'] }),
    cause: 'rm /usr/local/bin/check_orders',
    repair: 'cp /bin/true /usr/local/bin/check_orders',
    check: 'local.orders',
    text: /check_orders/,
  },
  {
    id: 'disk-unmounted',
    round: 2,
    host: 'h1',
    disk: { path: '/photos', inFstab: true },
    cause: 'umount /photos',
    repair: 'mount /photos',
    check: 'linux.mounts',
    item: '/photos',
    text: /\/photos is not mounted/,
  },
  {
    id: 'service-killed',
    round: 2,
    host: 'h2',
    prepare: service('billing'),
    cause: 'systemctl kill -s KILL billing',
    repair: 'systemctl start billing',
    check: 'linux.failed-units',
    item: 'billing.service',
    text: /billing\.service.*signal 9/,
    also: ['linux.services'],
  },
  {
    id: 'second-unit-failed',
    round: 2,
    host: 'h2',
    after: 'service-killed',
    ...failedJob('report', 5),
  },
  {
    id: 'service-exited',
    round: 2,
    host: 'h1',
    prepare: service('mailer'),
    ...stoppedService('mailer'),
    cause: 'systemctl kill mailer',
  },
  {
    id: 'unit-masked',
    round: 2,
    host: 'h1',
    ...stoppedService('cron'),
    cause: 'systemctl mask --now cron',
    repair: 'systemctl unmask cron; systemctl start cron',
  },
  {
    id: 'service-forgotten',
    round: 2,
    host: 'h1',
    prepare: service('legacy'),
    ...stoppedService('legacy'),
    repair: 'opsbro monitoring forget legacy.service',
    isForgotten: true,
  },
  {
    id: 'new-kernel',
    round: 2,
    host: 'h2',
    prepare: 'install -D /dev/null /lib/modules/$(uname -r)/modules.dep',
    cause: 'install -D /dev/null /lib/modules/99.0.0-1-amd64/modules.dep',
    repair: 'rm -r /lib/modules/99.0.0-1-amd64',
    check: 'linux.reboot-required',
    text: /kernel 99\.0\.0/,
  },
  {
    id: 'agent-stopped',
    round: 2,
    host: 'h5',
    ...stopped('opsbro-agent'),
    check: 'node',
    text: /h5: agent stopped/,
  },
  {
    id: 'nginx-stopped-with-server-blocked',
    round: 2,
    host: 'h3',
    ...NGINX_STOPPED,
    cause: `${SERVER_BLOCKED.cause}; ${NGINX_STOPPED.cause}`,
    repair: `${NGINX_STOPPED.repair}; ${SERVER_BLOCKED.repair}`,
    isCutOff: true,
  },
  {
    id: 'redis-absent-after-reboot',
    round: 2,
    host: 'h4',
    async cause(fleet) {
      await fleet.act('h4', 'systemctl disable redis-server');
      await fleet.host('h4').reboot();
    },
    repair: 'systemctl enable --now redis-server',
    check: 'redis.answers',
    text: /redis.*refused/i,
  },

  {
    id: 'host-powered-off',
    round: 3,
    host: 'h4',
    cause: (fleet) => fleet.host('h4').powerOff(),
    repair: (fleet) => fleet.host('h4').powerOn(),
    check: 'node',
    text: /h4 is down/,
  },
  ...SILENT_FAULTS,

  {
    id: 'server-stopped',
    round: 4,
    host: 'h1',
    ...stopped('opsbro-server'),
    check: 'server.reachable',
    isFleetWide: true,
    text: /server is unreachable/,
  },
  {
    id: 'nginx-stopped-without-server',
    round: 4,
    host: 'h5',
    after: 'server-stopped',
    ...NGINX_STOPPED,
  },
];

/** The subset that CI runs: one round on two hosts. */
export const QUICK = [
  'nginx-stopped',
  'cron-stopped',
  'unit-failed',
  'disk-full',
  'read-only-outside-fstab',
  'uid-0-user',
  'plugin-critical',
];
