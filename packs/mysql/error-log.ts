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
import type { Session } from './session';

export const errorLog = z.object({
  file: fileCursor.optional(),
  journal: journalCursor.optional(),
  /** By `DATABASE.TABLE`, or by `TABLE` if several databases have one of that name. */
  corrupt: loggedErrors.optional(),
});
type ErrorLog = z.output<typeof errorLog>;

/** "Should be repaired" with a path precedes the automatic repair after a crash. */
const CORRUPT =
  /^\d[^[]*\[ERROR\] .{0,80}?(?:Index for table '([^']+)' is corrupt|Incorrect key file for table '([^']+)'|Got error (?:126|127|134|180) when reading table '([^']+)'|Table '([^'/]+)' is marked as crashed|Table '([^']+)' is marked as crashed and last|Failed to read page \d+ from file '([^']+)')/;
/** Temporary tables have other paths. Their errors usually mean a full disk. */
const TABLE = /^(?:\.\/([^/]+)\/)?([^/#.]+)(?:#[pP]#[^/.]*)?(?:\.\w+)?$/;
const SAMPLE_BYTES = 262_144;
const LINES_MAX = 5_000;

/**
 * What a repair changes. A MyISAM or Aria table that is marked as crashed accepts no rows. The last
 * term changes by itself if the repair preceded the first reading.
 */
const VERSIONS = `
SELECT table_schema AS db, CONCAT_WS(' ', engine, create_time, check_time,
  IF(engine = 'InnoDB', NULL, table_rows),
  COALESCE(check_time, create_time) > NOW() - INTERVAL 2 MINUTE) AS version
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
  const logged = new Set<string>();
  let lines = 0;
  const { pid, ...cursors } = await readLog(context, session, before, (line) => {
    const [, database, table] = TABLE.exec(CORRUPT.exec(line)?.slice(1).join('') ?? '') ?? [];
    if (table !== undefined && logged.size < LOGGED_ERRORS_MAX)
      logged.add(decoded(database ? `${database}.${table}` : table));
    lines += 1;
    return lines < LINES_MAX;
  });
  const [found, versions] = [new Map<string, string>(), new Map<string, string>()];
  const names = [...new Set([...logged, ...activeErrors(before.corrupt).map(({ name }) => name)])];
  for (const written of names) {
    const [table = '', database] = written.split('.').reverse();
    if (!database && names.some((other) => other.endsWith(`.${table}`) && logged.has(other)))
      continue;
    const rows = await (database
      ? session.rows(`${VERSIONS} AND table_schema = ?`, [table, database])
      : session.rows(VERSIONS, [table]));
    const name = rows.length === 1 ? `${rows[0]?.db}.${table}` : written;
    if (rows.length > 0) versions.set(name, [pid, ...rows.map(({ version }) => version)].join());
    if (logged.has(written)) found.set(name, 'is corrupt, according to the error log');
  }
  const nowMs = context.host.wallMs();
  return {
    ...cursors,
    corrupt: trackErrors(before.corrupt, found, nowMs, (name) => versions.get(name)),
  };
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
): Promise<ErrorLog & { pid: string }> {
  const [paths = {}] = await session.rows(
    'SELECT @@log_error AS log, @@datadir AS data, @@pid_file AS pid',
  );
  const resolved = (path: unknown): string => posix.resolve(String(paths.data), String(path));
  const pid = /^\d+/.exec(host.tryText(resolved(paths.pid)) ?? '')?.[0] ?? '';
  const options = { onLine, reading: newReading(), backlogBytesMax: SAMPLE_BYTES };
  if (paths.log && host.exists(resolved(paths.log)))
    return { pid, file: await followFile(resolved(paths.log), before.file, options) };
  const unit = journalUnitOf(host, pid);
  if (unit === undefined) return { pid };
  const rest = { host, signal, readMs: host.wallMs() };
  return { pid, journal: await followJournal(unit, before.journal, { ...options, ...rest }) };
}
