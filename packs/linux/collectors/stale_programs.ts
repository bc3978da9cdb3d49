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
import { isStillStale, type ScanProgress, scanProcesses } from '../processes/stale-processes';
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

interface UnfinishedScan extends Pick<Scan, 'fingerprint' | 'atMs'> {
  readonly progress: ScanProgress;
}

const memory = perHost<{ last?: Scan; unfinished?: UnfinishedScan | undefined }>(() => ({}));

/**
 * Sources: `/proc/PID/maps`, open Java archives, and the source files of interpreters. Between
 * package changes, it reads one process of each stale program. A scan that times out continues in
 * the next run.
 */
export default defineCollector({
  name: 'stale_programs',
  summary: 'Services that still use programs or libraries that an update replaced.',
  intervalMs: 60_000,
  timeoutMs: 60_000,
  shape: {
    programs: fact<{ name: string; file: string; fix: string; guessed?: true }[]>(
      'Each service, one of its replaced files, and the fix: restart, reboot or manual. With guessed, it may not have loaded the file.',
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
      if (known.unfinished?.fingerprint !== fingerprint || isOld(host, known.unfinished))
        known.unfinished = { fingerprint, atMs: host.nowMs(), progress: new Map() };
      const { atMs, progress } = known.unfinished;
      const { stale, unreadable } = await scanProcesses(host, signal, progress);
      known.unfinished = undefined;
      const programs = await staleProgramsOf(host, stale, { excluded, signal });
      known.last = { fingerprint, atMs, programs, unreadable };
    }
    const { programs, unreadable } = known.last;
    if (programs.length === 0 && unreadable > 0) {
      return missingConfiguration(
        'the memory mappings of some processes are unreadable',
        'Run the agent as root with CAP_SYS_PTRACE, or disable this collector.',
      );
    }
    const listed = programs.map(({ name, fix, process }) => ({
      name,
      file: process.file,
      fix,
      ...(process.isGuess && { guessed: process.isGuess }),
    }));
    return { kind: 'data', data: { programs: withinBytes(listed), unreadable } };
  },
});

function isOld(host: Host, { atMs }: Pick<Scan, 'atMs'>): boolean {
  return host.nowMs() - atMs >= RESCAN_MS;
}

async function isCurrent(host: Host, scan: Scan): Promise<boolean> {
  if (isOld(host, scan)) return false;
  for (const { process } of scan.programs) if (!(await isStillStale(host, process))) return false;
  return true;
}
