import { createHash } from 'node:crypto';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { fact, gauge } from '@/agent/collectors/shape';

/** A fixed list without password files, because their hashes would help guessing. */
const SYSTEM = [
  '/etc/passwd',
  '/etc/group',
  '/etc/hosts',
  '/etc/hostname',
  '/etc/resolv.conf',
  '/etc/nsswitch.conf',
  '/etc/fstab',
  '/etc/crontab',
  '/etc/login.defs',
  '/etc/sysctl.conf',
  '/etc/ssh/sshd_config',
  '/etc/ssh/ssh_config',
  '/etc/apt/sources.list',
  '/etc/apk/repositories',
  '/etc/apt/sources.list.d/*',
  '/etc/cron.d/*',
  '/etc/modules-load.d/*',
  '/etc/ssh/sshd_config.d/*',
  '/etc/sysctl.d/*',
  '/etc/yum.repos.d/*',
];

/** These may contain passwords, so only world-readable ones are hashed. */
const SERVICES = [
  '/etc/environment',
  '/etc/nftables.conf',
  '/etc/security/limits.conf',
  '/etc/security/limits.d/*',
  '/etc/systemd/system/*.service.d/*',
  '/etc/docker/daemon.json',
  '/etc/haproxy/haproxy.cfg',
  '/etc/memcached.conf',
  '/etc/mongod.conf',
  '/etc/my.cnf',
  '/etc/my.cnf.d/*',
  '/etc/mysql/*.d/*',
  '/etc/postfix/main.cf',
  '/etc/postgresql/*/*/postgresql.conf',
  '/etc/postgresql/*/*/conf.d/*',
  '/etc/rabbitmq/rabbitmq.conf',
  '/etc/redis/redis.conf',
  '/etc/nginx/nginx.conf',
  '/etc/nginx/conf.d/*',
  '/etc/nginx/sites-enabled/*',
  '/etc/apache2/apache2.conf',
  '/etc/apache2/ports.conf',
  '/etc/apache2/sites-enabled/*',
  '/etc/httpd/conf/httpd.conf',
  '/etc/httpd/conf.d/*',
];

const FILES_MAX = 300;
const SIZE_BYTES_MAX = 262_144;
const WORLD_READABLE = 0o004;

/** Lets files be compared across hosts and time without exposing their content. */
export default defineCollector({
  name: 'configuration_files',
  summary: 'Hashes of the configuration files of the system and of common services.',
  intervalMs: 60_000,
  shape: {
    count: gauge('count', 'Files that were read.'),
    files: fact<string[]>('SHA-256 of each file.'),
  },
  async collect({ host }) {
    const inEtc = new Set(host.list('/etc'));
    const find = (patterns: readonly string[]): string[] =>
      patterns.flatMap((one) => (inEtc.has(one.split('/')[2] ?? '') ? expand(host, one) : []));
    const open = find(SERVICES).filter((path) => (host.mode?.(path) ?? 0) & WORLD_READABLE);
    const files = [...find(SYSTEM), ...open].slice(0, FILES_MAX).flatMap((path) => {
      const text = textOf(host, path);
      if (text === undefined) return [];
      return [`${path} ${createHash('sha256').update(text).digest('hex')}`];
    });
    if (files.length === 0)
      return notEligible('no standard configuration file in /etc is readable');
    return { kind: 'data', data: { count: files.length, files } };
  },
});

/** A `*` matches the start of a name. */
function expand(host: Host, pattern: string): string[] {
  const [, folder, suffix = '', rest = ''] = /^(.*?)\/\*([^/]*)(.*)$/.exec(pattern) ?? [];
  if (folder === undefined) return [pattern];
  const names = host.list(folder).filter((name) => name.endsWith(suffix));
  return names
    .sort()
    .flatMap((name) => (name.includes('*') ? [] : expand(host, `${folder}/${name}${rest}`)));
}

/** @returns `undefined` if the path is missing, not a file, unreadable or too large */
function textOf(host: Host, path: string): string | undefined {
  const isSmall = (host.sizeBytes(path) ?? Infinity) <= SIZE_BYTES_MAX;
  return isSmall ? host.tryText(path) : undefined;
}
