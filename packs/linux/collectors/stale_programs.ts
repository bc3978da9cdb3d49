import { STATUS_FILE } from '@/agent/collectors/debian/dpkg-status';
import {
  defineCollector,
  missingConfiguration,
  notEligible,
} from '@/agent/collectors/define-collector';
import { withinBytes } from '@/agent/collectors/findings';
import type { Host } from '@/agent/collectors/host';
import { fact, gauge } from '@/agent/collectors/shape';
import { perHost } from '../per-host';
import { isStillStale, scanProcesses } from '../processes/stale-processes';
import { type StaleProgram, staleProgramsOf } from '../systemd/restart-policy';

const RPM_FILES = ['rpmdb.sqlite', 'rpmdb.sqlite-wal', 'Packages', 'Packages.db'];
const DATABASES = [
  ...[STATUS_FILE, '/lib/apk/db/installed', '/var/lib/pacman/local'],
  ...['/var/lib/rpm', '/usr/lib/sysimage/rpm'].flatMap((folder) =>
    RPM_FILES.map((name) => `${folder}/${name}`),
  ),
];
/** For what was unreadable, or replaced without the package manager. */
const RESCAN_MS = 6 * 3_600_000;

interface Scan {
  readonly fingerprint: string;
  readonly atMs: number;
  readonly programs: readonly StaleProgram[];
  readonly unreadable: number;
}

const memory = perHost<{ last?: Scan }>(() => ({}));

/**
 * Sources: `/proc/PID/maps`, open Java archives, and the source files of interpreters. Between
 * package changes, it reads one process of each stale program.
 */
export default defineCollector({
  name: 'stale_programs',
  summary: 'Services that still use programs or libraries that an update replaced.',
  intervalMs: 60_000,
  timeoutMs: 60_000,
  shape: {
    programs: fact<{ name: string; file: string; fix: string }[]>(
      'Each service, one of its replaced files, and the fix: restart, reboot or manual.',
    ),
    unreadable: gauge('count', 'Processes that could not be inspected.'),
  },
  async collect({ host, parameters, signal }) {
    const databases = DATABASES.filter((path) => host.exists(path));
    if (databases.length === 0) return notEligible('no package database was found');
    const excluded = parameters.texts('restart_excluded');
    const fingerprint = [...databases.map((path) => host.modifiedMs(path)), ...excluded].join(' ');
    const known = memory(host);
    if (known.last?.fingerprint !== fingerprint || !(await isCurrent(host, known.last))) {
      const { stale, unreadable } = await scanProcesses(host, signal);
      const programs = await staleProgramsOf(host, stale, { excluded, signal });
      known.last = { fingerprint, atMs: host.nowMs(), programs, unreadable };
    }
    const { programs, unreadable } = known.last;
    if (programs.length === 0 && unreadable > 0) {
      return missingConfiguration(
        'the memory mappings of some processes are unreadable',
        'Run the agent as root with CAP_SYS_PTRACE, or disable this collector.',
      );
    }
    const listed = programs.map(({ name, fix, process }) => ({ name, file: process.file, fix }));
    return { kind: 'data', data: { programs: withinBytes(listed), unreadable } };
  },
});

async function isCurrent(host: Host, { atMs, programs }: Scan): Promise<boolean> {
  if (host.nowMs() - atMs >= RESCAN_MS) return false;
  for (const { process } of programs) if (!(await isStillStale(host, process))) return false;
  return true;
}
