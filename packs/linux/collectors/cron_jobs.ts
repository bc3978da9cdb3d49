import { posix } from 'node:path';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { fact } from '@/agent/collectors/shape';
import { calledPrograms } from '../cron/called-programs';
import { parseMountinfo } from '../mounts/mount-table';
import { isNetwork } from '../mounts/real-mounts';

/** Of Debian, Red Hat and SUSE. */
const SPOOLS = ['/var/spool/cron/crontabs', '/var/spool/cron', '/var/spool/cron/tabs'];
const CALLS_MAX = 500;

type MissingProgram = { readonly name: string; readonly crontab: string; readonly line: number };

/** Sources: `/etc/crontab`, `/etc/cron.d` and users' crontabs. No argument of a job is reported. */
export default defineCollector({
  name: 'cron_jobs',
  summary: 'Programs that cron jobs call and that do not exist.',
  intervalMs: 120_000,
  shape: {
    missing: fact<MissingProgram[]>('Each missing program or script: name, crontab, line.'),
  },
  async collect({ host }) {
    if (!['/usr/sbin/cron', '/usr/sbin/crond'].some((path) => host.exists(path)))
      return notEligible('cron is not installed');
    if (host.user.uid !== 0) return notEligible("only root can examine other users' programs");
    const extraPath =
      /^PATH=["']?([^"'\n]*)/m.exec(host.tryText('/etc/environment') ?? '')?.[1] ?? '';
    // Examining a path on a dead network file system would block the agent.
    const remote = parseMountinfo(host.tryText('/proc/self/mountinfo') ?? '')
      .filter((mount) => isNetwork(mount) || /^(?:autofs|fuse)/.test(mount.type))
      .map(({ point }) => point);
    const missing = crontabs(host).flatMap((crontab) =>
      calledPrograms(host.tryText(crontab) ?? '', crontab.startsWith('/etc/'), extraPath)
        .slice(0, CALLS_MAX)
        .filter(({ paths }) => paths.every((path) => isAbsent(host, path, remote)))
        .map(({ program, line }) => ({ name: program, crontab, line })),
    );
    return { kind: 'data', data: { missing: withinBytes(missing) } };
  },
});

/** Cron ignores backup files, and the crontab of a deleted user. */
function crontabs(host: Host): string[] {
  const system = host.list('/etc/cron.d').filter((name) => /^[\w-]+$/.test(name));
  const personal = SPOOLS.filter((spool) => host.exists(spool))
    .flatMap((spool) => host.list(spool).map((user) => `${spool}/${user}`))
    .filter((path) => !SPOOLS.includes(path));
  const accounts = personal.length === 0 ? '' : `\n${host.tryText('/etc/passwd')}`;
  return [
    '/etc/crontab',
    ...system.map((name) => `/etc/cron.d/${name}`),
    ...personal.filter((path) => accounts.includes(`\n${posix.basename(path)}:`)),
  ];
}

/** Follows links one at a time, so as not to enter any of the `remote` mount points. */
function isAbsent(host: Host, path: string, remote: readonly string[], linksLeft = 20): boolean {
  const parts = posix.normalize(path).split('/');
  for (let count = 2; count <= parts.length; count++) {
    const start = parts.slice(0, count).join('/');
    if (remote.includes(start)) return false;
    const target = host.readLink(start);
    if (target === undefined) continue;
    const next = posix.resolve(posix.dirname(start), target, ...parts.slice(count));
    return linksLeft > 0 && isAbsent(host, next, remote, linksLeft - 1);
  }
  return !host.exists(path);
}
