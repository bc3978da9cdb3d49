import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { type LockSample, listSessions, sessionsWait } from '@/agent/collectors/service/lock-waits';
import type { ServerProcess } from './local-cluster';

/**
 * The waiting sessions and their blockers. Waits for advisory locks and those of concurrent index
 * builds are intended. Only the first keyword of a statement leaves the server.
 */
export const LOCKS = String.raw`
WITH locks AS (SELECT * FROM pg_locks WHERE NOT granted OR locktype = 'virtualxid'), waits AS (
  SELECT pid, pg_blocking_pids(pid) AS blockers FROM locks
  WHERE NOT granted AND locktype NOT IN ('advisory', 'virtualxid')
)
SELECT json_agg(json_build_object(
  'pid', pid, 'blockers', blockers, 'database', datname, 'user', usename, 'state', state,
  'transaction', (SELECT min(virtualtransaction) FROM locks WHERE locks.pid = session.pid),
  'command', substring(upper(left(query, 40)) FROM
    '^\s*(ALTER|CLUSTER|COPY|CREATE|DELETE|DROP|INSERT|LOCK|REFRESH|REINDEX|SELECT|TRUNCATE|UPDATE|VACUUM)\M')
) ORDER BY xact_start)
FROM pg_stat_activity AS session LEFT JOIN waits USING (pid)
WHERE blockers IS NOT NULL OR pid IN (SELECT unnest(blockers) FROM waits)`;

export interface LockingSession {
  readonly pid: number;
  /** Null unless it waits. 0 is a prepared transaction. */
  readonly blockers: readonly number[] | null;
  readonly database: string | null;
  readonly user: string | null;
  readonly state: string | null;
  readonly transaction: string | null;
  readonly command: string | null;
}

/** @param sessions the result of `LOCKS` */
export function queriedLocks(sessions: readonly LockingSession[]): LockSample | undefined {
  const waiting = sessions.filter(({ blockers }) => blockers !== null);
  if (waiting.length === 0) return undefined;
  const roots = sessions.filter(({ blockers }) => blockers === null);
  const blockers = roots.map(
    ({ pid, user, state, command }) =>
      `PID ${pid} (${[user ?? 'system', state === 'active' ? command : state].filter(Boolean).join(', ')})`,
  );
  const isPrepared = waiting.some((session) => session.blockers?.includes(0));
  if (isPrepared) blockers.unshift('a prepared transaction (see pg_prepared_xacts)');
  return {
    sessions: waiting.length,
    keys: [
      ...(isPrepared ? ['prepared'] : []),
      ...[...roots, ...waiting].map(({ pid, transaction }) => `${pid} ${transaction}`),
    ],
    text: `${waitText(waiting)}, blocked by ${listSessions(blockers) || 'each other'}`,
  };
}

function waitText(waiting: readonly Pick<LockingSession, 'database' | 'command'>[]): string {
  const distinct = (key: 'database' | 'command'): string =>
    [...new Set(waiting.flatMap((session) => session[key] ?? []))].slice(0, 3).join(', ');
  const commands = distinct('command');
  return `${sessionsWait(waiting.length)} for locks in ${distinct('database') || 'recovery'}${commands && ` (${commands})`}`;
}

/** Only a client within a transaction. */
const CLIENT =
  /^(?!walsender )(\S+) (.+) (?:\[local\]|\S+\(\d+\)) ([A-Z][A-Z ]*?|idle in transaction)( waiting)?$/;
/** A title does not show whether these wait on purpose. Sessions that they block still count. */
const MAINTENANCE = /^(?:CREATE INDEX|DROP INDEX|REINDEX)$/;

export const titleHistory = z.object({
  /** The PIDs that have been in a transaction ever since the waits began. */
  holders: z.array(z.string()).optional(),
  /** The PIDs that were found to wait for an advisory lock. */
  advisory: z.array(z.string()),
});
type TitleHistory = z.output<typeof titleHistory>;

/** Process titles show who waits, but not for whom. */
export function titleLocks(
  host: Host,
  processes: readonly ServerProcess[],
  before: TitleHistory | undefined,
): { sample?: LockSample; history: TitleHistory } {
  const sessions = processes.flatMap(({ pid, title }) => {
    const [, user, database = '', command = '', waits] = CLIENT.exec(title) ?? [];
    return user === undefined ? [] : { pid, user, database, command, waits };
  });
  const all = sessions.filter(({ waits, command }) => waits && !MAINTENANCE.test(command));
  const pids = all.map(({ pid }) => pid);
  const advisory = pids.filter((pid) => before?.advisory.includes(pid));
  const waiting = all.filter(({ pid }) => !advisory.includes(pid));
  if (waiting.length === 0) return { history: { advisory } };
  const databases = new Set(waiting.map(({ database }) => database));
  const open = sessions.filter(({ waits, database }) => !waits && databases.has(database));
  const lasting = open.filter(({ pid }) => before?.holders?.includes(pid) ?? true);
  const holders = lasting.map(({ pid }) => pid);
  // Only an advisory lock outlasts its holder's transaction.
  if (holders.length === 0 && waiting.every(({ command }) => command === 'SELECT'))
    return { history: { advisory: pids } };
  const idle = lasting.filter(({ command }) => command === 'idle in transaction');
  const suspects = (lasting.length > 0 ? lasting : open).map(
    ({ pid, user, command }) => `PID ${pid} (${user}, ${command})`,
  );
  const cause =
    suspects.length > 0 ? `possible blocker: ${listSessions(suspects)}` : 'see pg_locks';
  const keys = [...idle, ...waiting].map(({ pid }) => `${pid} ${cpuTicks(host, pid)}`);
  return {
    history: { holders, advisory },
    sample: { sessions: waiting.length, keys, text: `${waitText(waiting)}; ${cause}` },
  };
}

/** Distinguishes one long wait from many short ones. */
function cpuTicks(host: Host, pid: string): string {
  return (host.tryText(`/proc/${pid}/stat`) ?? '').split(' ').slice(13, 15).join();
}
