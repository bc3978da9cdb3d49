// Agents up to version 0.3.0 report neither traits nor reason codes, so this adapter derives them
// from their check IDs and outputs. Those no longer change. Do not add to it: packs declare their own.
import type { CheckTraits, ResultCodes } from './check-traits';

const NAMING_CHECKS: Readonly<Record<string, string>> = {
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

const SERVICE_UNITS: Readonly<Record<string, string>> = {
  'apache.answers': 'apache2 httpd',
  'docker.answers': 'docker',
  'haproxy.answers': 'haproxy',
  'memcached.answers': 'memcached',
  'mongodb.availability': 'mongod mongodb',
  'mysql.answers': 'mariadb mysql mysqld',
  'nginx.answers': 'nginx',
  'nut.answers': 'nut-server',
  'postfix.running': 'postfix postfix@',
  'postgresql.answers': 'postgresql postgresql@',
  'proxmox.availability': 'pveproxy',
  'rabbitmq.answers': 'rabbitmq-server',
  'redis.answers': 'redis-server redis valkey-server valkey',
  'sshd.listens': 'ssh sshd',
};

const RESOLVERS = 'systemd-resolved unbound dnsmasq named bind9 pdns-recursor kresd dnscrypt-proxy';
const FROZEN = { check: 'linux.frozen', isCritical: true };

const OTHER_TRAITS: Readonly<Record<string, CheckTraits>> = {
  'apache.answers': { explainedBy: [{ ...FROZEN, reason: 'timeout' }] },
  'apache.workers': { explainedBy: [FROZEN] },
  'docker.answers': { explainsUnknown: ['engine-down'] },
  'docker.containers': { itemKind: 'container', explainedBy: [{ check: 'docker.answers' }] },
  'docker.memory': { itemKind: 'container' },
  'haproxy.servers': { explainedBy: [FROZEN] },
  'linux.crash-loops': { itemKind: 'unit' },
  'linux.enabled-units': { itemKind: 'unit' },
  'linux.failed-units': { itemKind: 'unit' },
  'linux.frozen': { itemKind: 'unit' },
  'linux.oom-kills': { explainedBy: [{ check: 'docker.containers', causeReason: 'oom' }] },
  'linux.package-lists': { gatesChanges: false },
  'linux.privileges': { gatesChanges: false },
  'linux.reboot-required': { gatesChanges: false, resolvedBy: 'reboot' },
  'linux.resolver': { units: RESOLVERS.split(' ') },
  'linux.restart-required': { gatesChanges: false, resolvedBy: 'restart' },
  'linux.services': { itemKind: 'unit' },
  'linux.updates': { gatesChanges: false, resolvedBy: 'update' },
  'nginx.answers': { explainedBy: [{ ...FROZEN, reason: 'timeout' }] },
  'system.collectors': { itemKind: 'collector', isIntermittent: true },
  'webserver.errors': {
    isIntermittent: true,
    explainedBy: [FROZEN, { check: 'nginx.answers' }, { check: 'apache.answers' }],
  },
};

const NO_TRAITS: CheckTraits = {};
const LEGACY_TRAITS = legacyTraits();

function legacyTraits(): ReadonlyMap<string, CheckTraits> {
  const all = new Map(Object.entries(OTHER_TRAITS));
  for (const [pack, names] of Object.entries(NAMING_CHECKS)) {
    for (const id of names.split(' ').map((name) => `${pack}.${name}`))
      all.set(id, { ...all.get(id), namesSubject: true });
  }
  for (const [id, units] of Object.entries(SERVICE_UNITS)) {
    const service = id.slice(0, id.indexOf('.'));
    all.set(id, { ...all.get(id), service, canForget: true, units: units.split(' ') });
  }
  return all;
}

/** @param declared absent if the check's agent is older */
export function resolveTraits(
  check: string | null,
  declared: CheckTraits | null | undefined,
): CheckTraits {
  return declared ?? LEGACY_TRAITS.get(check ?? '') ?? NO_TRAITS;
}

export function legacyResultCodes(output: string, isUnknown: boolean): ResultCodes {
  if (!isUnknown) {
    if (output.includes('OOM-killed')) return { reasonCode: 'oom' };
    return output.includes('timed out') ? { reasonCode: 'timeout' } : {};
  }
  const failedCollector = /\bcollector ([\w.-]{1,128})(?::| has had no data)/.exec(output)?.[1];
  const lacksEngine = /dockerd is not running|\/(?:docker|podman)\.sock\b/.test(output);
  return {
    ...(failedCollector && { failedCollector }),
    ...(lacksEngine && { reasonCode: 'engine-down' }),
  };
}

/** The reason code of a refused request for logs. */
export function legacyRefusalCode(reason: string): string | undefined {
  if (!reason.includes('agent allow logs')) return undefined;
  return reason.includes('in its container') ? 'exec-disabled-in-container' : 'exec-disabled';
}
