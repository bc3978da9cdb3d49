import type { CollectContext } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { programOutput } from '@/agent/collectors/service/program-output';
import { messageOf } from '@/common/base/errors';
import { perHost } from '../linux/per-host';
import { RecentIncrease } from '../linux/recent-increase';

const FILE = '/var/log/btmp';

/** Record size by architecture; see utmp(5). Other architectures report nothing. */
const RECORD_BYTES: Readonly<Record<string, number>> = { x86_64: 384, aarch64: 400 };

/** Since OpenSSH 9.8, a connection is served by sshd-session. Any user can log under these names. */
const MATCHES = ['_UID=0', 'SYSLOG_IDENTIFIER=sshd', 'SYSLOG_IDENTIFIER=sshd-session'];
/** The second form is that of keyboard-interactive authentication. */
const FAILURE = /^(?:Failed password|error: PAM: Authentication failure) for /gm;
const READ_MS_MIN = 55_000;
const READ_MS_MAX = 10 * 60_000;
/** Spans several reads, so that the rate does not drop to 0 between them. */
const RATE_MINUTES = 3;

export interface FailedLogins {
  readonly total: number | undefined;
  readonly perMinute: number | undefined;
  /** Why the journal could not be read. */
  readonly failure?: string;
}

const journals = perHost((): { state?: JournalState | null } => ({}));

interface JournalState {
  total: number;
  untilMs: number;
  mark: string;
  failure: string;
  readonly recent: RecentIncrease;
}

/** Counts from the journal if there is one, because current systems no longer write btmp. */
export async function failedLogins({
  host,
  rate,
  signal,
}: Pick<CollectContext, 'host' | 'rate' | 'signal'>): Promise<FailedLogins> {
  const known = journals(host);
  if (known.state === undefined) known.state = hasJournal(host) ? initialState(host) : null;
  const { state } = known;
  if (state === null) {
    const total = btmpCount(host);
    const perSecond = total === undefined ? undefined : rate('failed', total);
    return { total, perMinute: perSecond === undefined ? undefined : perSecond * 60 };
  }
  await readJournal(host, state, signal);
  if (state.failure) return { total: undefined, perMinute: undefined, failure: state.failure };
  state.recent.record(host.nowMs(), state.total);
  return { total: state.total, perMinute: state.recent.total(host.nowMs()) / RATE_MINUTES };
}

function hasJournal(host: Host): boolean {
  const isStored = ['/var/log/journal', '/run/log/journal'].some(
    (path) => host.list(path).length > 0,
  );
  return isStored && host.user.uid === 0 && host.exists('/run/systemd/journal/socket');
}

function initialState(host: Host): JournalState {
  // The margin keeps a read that is exactly as old as the window out of it.
  const recent = new RecentIncrease(RATE_MINUTES * 60_000 - 5_000);
  return {
    total: btmpCount(host) ?? 0,
    untilMs: host.wallMs(),
    mark: connectionMark(host),
    failure: '',
    recent,
  };
}

async function readJournal(host: Host, state: JournalState, signal: AbortSignal): Promise<void> {
  const nowMs = host.wallMs();
  state.untilMs = Math.min(state.untilMs, nowMs);
  if (nowMs - state.untilMs < READ_MS_MIN) return;
  const mark = connectionMark(host);
  const isIdle = mark === state.mark && !state.failure && state.recent.total(host.nowMs()) === 0;
  if (isIdle && nowMs - state.untilMs < READ_MS_MAX) return;
  const range = [
    `--since=@${(state.untilMs / 1_000).toFixed(3)}`,
    `--until=@${(nowMs / 1_000).toFixed(3)}`,
  ];
  const words = ['journalctl', '--quiet', '--output=cat', ...range, ...MATCHES];
  let failure = '';
  // An attempted user name may be a mistyped password.
  const limits = { timeoutMs: 8_000, signal, isOutputPrivate: true };
  const output = await programOutput(host, words, limits).catch((error: unknown): undefined => {
    failure = messageOf(error);
  });
  state.total += output?.match(FAILURE)?.length ?? 0;
  Object.assign(state, { untilMs: nowMs, mark, failure });
}

/**
 * Changes when a connection ends, which spares an idle host the reads. Its process then adds to
 * `cminflt` of the listener, or of systemd under socket activation; see proc_pid_stat(5).
 */
function connectionMark(host: Host): string {
  const pid = Number(host.tryText('/run/sshd.pid')) || 1;
  return `${pid} ${host.tryText(`/proc/${pid}/stat`)?.split(') ').at(-1)?.split(' ')[8]}`;
}

/**
 * Failed logins since the last rotation. Records have a fixed size, so the file size gives the
 * count without reading the attempted user names.
 */
function btmpCount(host: Host): number | undefined {
  const recordBytes = RECORD_BYTES[host.arch];
  const sizeBytes = host.sizeBytes(FILE);
  if (recordBytes === undefined || sizeBytes === undefined) return undefined;
  return Math.floor(sizeBytes / recordBytes);
}
