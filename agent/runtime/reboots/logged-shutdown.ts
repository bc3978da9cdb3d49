import type { Host } from '@/agent/collectors/host';
import { lastBoot } from '@/agent/platform/host-events/host-events';

/** `absent`: a log covers that boot, and has no shutdown. `unknown`: no log covers it. */
export type LoggedShutdown = 'present' | 'absent' | 'unknown';

/** "A stop job for unit has finished" in systemd's message catalog. */
const UNIT_STOPPED = '9d1aaa27d60140bd96365438aad20286';
const JOURNAL_TIMEOUT_MS = 10_000;
/** A file system check may delay the boot's record in wtmp. */
const BOOT_DELAY_MS_MAX = 600_000;

export interface EarlierBoot {
  readonly bootId: string;
  /** The host is known to have been running this long after that boot. */
  readonly sinceBootMs: number;
}

/**
 * Whether the host logged the shutdown of an earlier boot.
 * @param root the file system root; a temporary directory in tests
 */
export async function loggedShutdown(
  host: Host,
  boot: EarlierBoot,
  root: string,
): Promise<LoggedShutdown> {
  const [inJournal, inWtmp] = [await fromJournal(host, boot), await fromWtmp(host, root)];
  // A journal whose disk was full has no shutdown either.
  if (inJournal === 'absent' && inWtmp === 'present') return 'unknown';
  return inJournal === 'unknown' ? inWtmp : inJournal;
}

/**
 * systemd stops `sysinit.target` after all ordinary services, and before it unmounts a separate
 * `/var`. The initrd stops it too, so only a late entry counts.
 */
async function fromJournal(
  host: Host,
  { bootId, sinceBootMs }: EarlierBoot,
): Promise<LoggedShutdown> {
  if (!host.exists('/run/systemd/system')) return 'unknown';
  const lastEntry = async (...matches: string[]): Promise<string | undefined> => {
    const exit = await host.run(
      [
        ...['journalctl', '--quiet', '--output=export', '--output-fields=MESSAGE_ID', '--lines=1'],
        ...[`_BOOT_ID=${bootId.replaceAll('-', '')}`, '_PID=1', ...matches],
      ],
      { timeoutMs: JOURNAL_TIMEOUT_MS, signal: AbortSignal.timeout(JOURNAL_TIMEOUT_MS) },
    );
    return exit.is === 'ended' && exit.code === 0 ? exit.stdout : undefined;
  };
  const entry = await lastEntry('UNIT=sysinit.target');
  if (entry === undefined) return 'unknown';
  const isLate = Number(/^__MONOTONIC_TIMESTAMP=(\d+)/m.exec(entry)?.[1]) / 1_000 > sinceBootMs;
  if (isLate && entry.includes(`MESSAGE_ID=${UNIT_STOPPED}`)) return 'present';
  // After a long uptime, the journal no longer has the start of the boot.
  return entry || (await lastEntry()) ? 'absent' : 'unknown';
}

async function fromWtmp(host: Host, root: string): Promise<LoggedShutdown> {
  const boot = await lastBoot({ root, architecture: process.arch }).catch(() => undefined);
  const bootedMs = host.wallMs() - (host.sinceBootMs?.() ?? 0);
  // Several distributions have stopped writing wtmp, but keep the file.
  if (boot === undefined || Math.abs(boot.atMs - bootedMs) > BOOT_DELAY_MS_MAX) return 'unknown';
  return boot.followsShutdown ? 'present' : 'absent';
}
