import { posix } from 'node:path';
import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { fileCursor } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { followJournal, journalCursor } from '@/agent/collectors/logs/follow-journal';
import { newReading } from '@/agent/collectors/logs/log-reading';
import {
  LOGGED_ERRORS_MAX,
  loggedErrors,
  trackErrors,
} from '@/agent/collectors/service/logged-errors';
import { journalUnitOf } from '@/agent/collectors/service/running-programs';
import type { Session } from './session';

export const errorLog = z.object({
  file: fileCursor.optional(),
  journal: journalCursor.optional(),
  /** By `DATABASE.TABLE`, or by `TABLE` if several databases have one of that name. */
  corrupt: loggedErrors.optional(),
  /** The log's timestamp of each table's last error, if the table was visible then. */
  loggedAt: z.record(z.string(), z.string()).optional(),
});
type ErrorLog = z.output<typeof errorLog>;

/** "Should be repaired" with a path precedes the automatic repair after a crash. */
const CORRUPT =
  /^\d[^[]*\[ERROR\] .{0,80}?(?:Index for table '([^']+)' is corrupt|Incorrect key file for table '([^']+)'|Got error (?:126|127|134|180) when reading table '([^']+)'|Table '([^'/]+)' is marked as crashed|Table '([^']+)' is marked as crashed and last|Failed to read page \d+ from file '([^']+)')/;
/** Temporary tables have other paths. Their errors usually mean a full disk. */
const TABLE = /^(?:\.\/([^/]+)\/)?([^/#.]+)(?:#[pP]#[^/.]*)?(?:\.\w+)?$/;
const SAMPLE_BYTES = 262_144;
const LINES_MAX = 5_000;

/** MariaDB logs the system's time, and MySQL adds a time zone. */
const TIMESTAMP = /^([\d-]{10})[T ]+([\d:]{7,8})(?:\.\d+)?(Z|[+-][\d:]{5})?/;

/** A rebuild sets create_time. A repair or check sets check_time only if it succeeds. */
const REPAIRS = `
SELECT table_schema AS db, GREATEST(create_time, COALESCE(check_time, create_time))
  >= CONVERT_TZ(?, ?, @@time_zone) AS repaired
FROM information_schema.tables WHERE table_name = ?`;

/**
 * Follows a local server's error log, because a table that is open does not show its damage.
 * @throws {Error} if the log cannot be read
 */
export async function followErrorLog(
  context: CollectContext,
  session: Session,
  before: ErrorLog,
): Promise<ErrorLog> {
  const logged = new Map<string, string>();
  let lines = 0;
  const cursors = await readLog(context, session, before, (line) => {
    const [, database, table] = TABLE.exec(CORRUPT.exec(line)?.slice(1).join('') ?? '') ?? [];
    if (table !== undefined && logged.size < LOGGED_ERRORS_MAX)
      logged.set(
        decoded(database ? `${database}.${table}` : table),
        TIMESTAMP.exec(line)?.[0] ?? '',
      );
    lines += 1;
    return lines < LINES_MAX;
  });
  return { ...cursors, ...(await trackTables(session, before, logged, context.host.wallMs())) };
}

/** @param logged the timestamps of the errors since the last run, by table */
async function trackTables(
  session: Session,
  before: ErrorLog,
  logged: ReadonlyMap<string, string>,
  nowMs: number,
): Promise<ErrorLog> {
  const found = new Map<string, string>();
  const times = new Map(Object.entries(before.loggedAt ?? {}));
  for (const [written, timestamp] of logged) {
    if ([...logged.keys()].some((other) => other.endsWith(`.${written}`))) continue;
    const rows = await repairsOf(session, written, timestamp);
    const name = rows.length === 1 ? `${rows[0]?.db}.${written.split('.').at(-1)}` : written;
    found.set(name, 'is corrupt, according to the error log');
    if (rows.length > 0) times.set(name, timestamp);
  }
  const repaired = new Set<string>();
  for (const [name, timestamp] of times) {
    const rows = await repairsOf(session, name, timestamp);
    if (rows.every((row) => Number(row.repaired) === 1)) repaired.add(name);
  }
  const corrupt = trackErrors(before.corrupt, found, nowMs, (name) => repaired.has(name));
  const loggedAt = Object.fromEntries([...times].filter(([name]) => corrupt[name]?.isActive));
  return { corrupt, loggedAt };
}

/** @returns a row for each table of this name; none if it was dropped */
function repairsOf(session: Session, name: string, timestamp: string): ReturnType<Session['rows']> {
  const [table = '', database] = name.split('.').reverse();
  const [, date = '', time = '', zone = 'SYSTEM'] = TIMESTAMP.exec(timestamp) ?? [];
  const values = [`${date} ${time}`, zone === 'Z' ? '+00:00' : zone, table];
  return database
    ? session.rows(`${REPAIRS} AND table_schema = ?`, [...values, database])
    : session.rows(REPAIRS, values);
}

/** A file name has `@002d` for a hyphen. */
function decoded(name: string): string {
  return name.replace(/@([\da-f]{4})/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
}

async function readLog(
  { host, signal }: CollectContext,
  session: Session,
  before: ErrorLog,
  onLine: (line: string) => boolean,
): Promise<ErrorLog> {
  const [paths = {}] = await session.rows(
    'SELECT @@log_error AS log, @@datadir AS data, @@pid_file AS pid',
  );
  const resolved = (path: unknown): string => posix.resolve(String(paths.data), String(path));
  const pid = /^\d+/.exec(host.tryText(resolved(paths.pid)) ?? '')?.[0] ?? '';
  const options = { onLine, reading: newReading(), backlogBytesMax: SAMPLE_BYTES };
  if (paths.log && host.exists(resolved(paths.log)))
    return { file: await followFile(resolved(paths.log), before.file, options) };
  const unit = journalUnitOf(host, pid);
  if (unit === undefined) return {};
  const rest = { host, signal, readMs: host.wallMs() };
  return { journal: await followJournal(unit, before.journal, { ...options, ...rest }) };
}
