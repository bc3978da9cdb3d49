import { posix } from 'node:path';
import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { fileCursor } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { followJournal, journalCursor } from '@/agent/collectors/logs/follow-journal';
import { newReading } from '@/agent/collectors/logs/log-reading';
import {
  activeErrors,
  LOGGED_ERRORS_MAX,
  loggedErrors,
  trackErrors,
} from '@/agent/collectors/service/logged-errors';
import { journalUnitOf } from '@/agent/collectors/service/running-programs';
import { steadyMs } from '@/agent/collectors/steady-time';
import type { Session } from './session';
import { decoded, innodbTables, repairsOf, TIMESTAMP } from './table-repairs';

export const errorLog = z.object({
  file: fileCursor.optional(),
  journal: journalCursor.optional(),
  /** By `DATABASE.TABLE`, or by `TABLE` if several databases have one of that name. */
  corrupt: loggedErrors.optional(),
  /** The log's timestamp of each table's last error, if the table was visible then. */
  loggedAt: z.record(z.string(), z.string()).optional(),
  /** The IDs of each InnoDB table's partitions at its last error. */
  tableIds: z.record(z.string(), z.array(z.string())).optional(),
});
type ErrorLog = z.output<typeof errorLog>;

/** "Should be repaired" with a path precedes the automatic repair after a crash. */
const CORRUPT =
  /^\d[^[]*\[ERROR\] .{0,80}?(?:Index for table '([^']+)' is corrupt|Incorrect key file for table '([^']+)'|Got error (?:126|127|134|180) when reading table '([^']+)'|Table '([^'/]+)' is marked as crashed|Table '([^']+)' is marked as crashed and last|Failed to read page \d+ from file '([^']+)'|File (\S+): 'read' returned OS error)/;
/** Oracle's MySQL names only the tablespace of a page that is damaged or beyond its file's end. */
const CORRUPT_SPACE = /^\d[^[]*\[ERROR\] \[MY-0(?:11899|11906|12153)\] .{0,200}?\bspace[= ](\d+)/;
/** Temporary tables have other paths. Their errors usually mean a full disk. */
const TABLE = /^(?:\.\/([^/]+)\/)?([^/#.]+)(?:#[pP]#[^/.]*)?(?:\.\w+)?$/;
/** Before MySQL aborts, it dumps a damaged page 100 times, which is 5 MB. */
const BACKLOG_BYTES_MAX = 16_777_216;
const JOURNAL_LINES_MAX = 5_000;
/** Represents the tables beyond the limit, whose repair is not tracked. */
const OTHERS = '(others)';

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
  const spaces = new Map<string, string>();
  const cursors = await readLog(context, session, before, (line) => {
    const note = (found: Map<string, string>, name: string | undefined): void => {
      if (name !== undefined && found.size < 4 * LOGGED_ERRORS_MAX)
        found.set(name, TIMESTAMP.exec(line)?.[0] ?? '');
    };
    const [, database, table] = TABLE.exec(CORRUPT.exec(line)?.slice(1).join('') ?? '') ?? [];
    note(logged, table && decoded(database ? `${database}.${table}` : table));
    note(spaces, CORRUPT_SPACE.exec(line)?.[1]);
  });
  for (const [name, timestamp] of await nameSpaces(session, spaces)) logged.set(name, timestamp);
  return { ...cursors, ...(await trackTables(session, before, logged, steadyMs(context.host))) };
}

/** A tablespace that is shared, or whose table is not visible, is reported by its ID. */
async function nameSpaces(
  session: Session,
  spaces: ReadonlyMap<string, string>,
): Promise<[name: string, timestamp: string][]> {
  if (spaces.size === 0) return [];
  const tables = [...((await innodbTables(session))?.values() ?? [])];
  return [...spaces].map(([id, timestamp]) => {
    const [name, ...others] = new Set(tables.flatMap((one) => (one.space === id ? one.name : [])));
    return [name !== undefined && others.length === 0 ? name : `(tablespace ${id})`, timestamp];
  });
}

/** @param logged the timestamps of the errors since the last run, by table */
async function trackTables(
  session: Session,
  before: ErrorLog,
  logged: ReadonlyMap<string, string>,
  nowMs: number,
): Promise<ErrorLog> {
  const { found, times } = await identifyTables(session, before, logged);
  const ids = new Map(Object.entries(before.tableIds ?? {}));
  const innodb = found.size + ids.size > 0 ? await innodbTables(session) : undefined;
  for (const name of found.keys()) ids.delete(name);
  for (const [id, { name }] of innodb ?? [])
    if (found.has(name)) ids.set(name, [...(ids.get(name) ?? []), id]);
  const repaired = new Set<string>();
  for (const [name, timestamp] of times) {
    const isRepaired =
      ids.get(name)?.every((id) => innodb?.has(id) === false) ??
      (await repairsOf(session, name, timestamp)).every((row) => Number(row.repaired) === 1);
    if (isRepaired) repaired.add(name);
  }
  const corrupt = trackErrors(before.corrupt, found, nowMs, (name) => repaired.has(name));
  const active = <Value>(all: ReadonlyMap<string, Value>): Record<string, Value> =>
    Object.fromEntries([...all].filter(([name]) => corrupt[name]?.isActive));
  return { corrupt, loggedAt: active(times), tableIds: active(ids) };
}

/** A new table never displaces a corrupt one, whose alert would end as a recovery. */
async function identifyTables(
  session: Session,
  before: ErrorLog,
  logged: ReadonlyMap<string, string>,
): Promise<Record<'found' | 'times', ReadonlyMap<string, string>>> {
  const tracked = new Set([OTHERS, ...activeErrors(before.corrupt).map(({ name }) => name)]);
  const found = new Map<string, string>();
  const times = new Map(Object.entries(before.loggedAt ?? {}));
  for (const [written, timestamp] of logged) {
    if ([...logged.keys()].some((other) => other.endsWith(`.${written}`))) continue;
    const rows = await repairsOf(session, written, timestamp);
    const name = rows.length === 1 ? `${rows[0]?.db}.${written.split('.').at(-1)}` : written;
    if (!tracked.has(name) && tracked.size >= LOGGED_ERRORS_MAX) {
      found.set(OTHERS, `represents further corrupt tables in the error log, such as ${name}`);
      continue;
    }
    tracked.add(name);
    found.set(name, 'is corrupt, according to the error log');
    if (rows.length > 0) times.set(name, timestamp);
  }
  return { found, times };
}

async function readLog(
  { host, signal }: CollectContext,
  session: Session,
  before: ErrorLog,
  readLine: (line: string) => void,
): Promise<ErrorLog> {
  const [paths = {}] = await session.rows(
    'SELECT @@log_error AS log, @@datadir AS data, @@pid_file AS pid',
  );
  const resolved = (path: unknown): string => posix.resolve(String(paths.data), String(path));
  const pid = /^\d+/.exec(host.tryText(resolved(paths.pid)) ?? '')?.[0] ?? '';
  const isFile = Boolean(paths.log) && host.exists(resolved(paths.log));
  let lines = 0;
  const onLine = (line: string): boolean => {
    readLine(line);
    lines += 1;
    return isFile || lines < JOURNAL_LINES_MAX;
  };
  const options = { onLine, reading: newReading(), backlogBytesMax: BACKLOG_BYTES_MAX };
  if (isFile) return { file: await followFile(resolved(paths.log), before.file, options) };
  const unit = journalUnitOf(host, pid);
  if (unit === undefined) return {};
  const rest = { host, signal, readMs: host.wallMs() };
  return { journal: await followJournal(unit, before.journal, { ...options, ...rest }) };
}
