// This build needs no WebAssembly, which the dashboard's content security policy forbids.
import type { Database, SqlValue } from 'sql.js';
import initSqlJs from 'sql.js/dist/sql-asm-memory-growth.js';
import { AppError, messageOf } from '@/common/base/errors';
import { KUMA_COPY_ADVICE } from './import-limits';

type Row = Record<string, SqlValue>;

/** The tables that are sent to the server, with a filter. examples/kuma-export.cjs has the same. */
const TABLES: Readonly<Record<string, string>> = {
  monitor: '',
  tag: '',
  monitor_tag: '',
  notification: '',
  monitor_notification: '',
  proxy: '',
  maintenance: '',
  status_page: '',
  setting: `WHERE key = 'tlsExpiryNotifyDays'`,
};
/** An empty value in these columns is off, whereas older versions without them had it on. */
const MIGRATED = new Set(['auth_method', 'expiry_notification']);
/** The offsets of the header's format versions, which are 2 with a write-ahead log. */
const VERSIONS_START = 18;
const VERSIONS_END = 20;

/**
 * Reads the configuration of Uptime Kuma 1 or 2, with whatever columns it has.
 * @param bytes are modified
 * @throws {AppError} INVALID for a damaged database, or one of another program
 */
export async function readKumaDatabase(
  bytes: Uint8Array,
  source: string,
  isComplete: boolean,
): Promise<string> {
  const mayLackLog = bytes[VERSIONS_START] === 2 && !isComplete;
  const database = new (await initSqlJs()).Database(bytes.fill(1, VERSIONS_START, VERSIONS_END));
  try {
    const names = select(database, `SELECT name FROM sqlite_master WHERE type = 'table'`);
    const has = (table: string): boolean => names.some(({ name }) => name === table);
    if (!has('monitor'))
      throw new AppError('INVALID', `${source} ${otherProgram(has, mayLackLog)}`);
    const tables = Object.entries(TABLES)
      .filter(([table]) => has(table))
      .map(([table, filter]) => [table, readTable(database, table, filter)]);
    const file = [{ mayLackLog, lastHeartbeat: lastHeartbeat(database) }];
    return JSON.stringify({ uptimeKuma: { ...Object.fromEntries(tables), file } });
  } catch (error) {
    if (AppError.is(error)) throw error;
    throw new AppError('INVALID', `${source} is damaged: ${messageOf(error)}. ${KUMA_COPY_ADVICE}`);
  } finally {
    database.close();
  }
}

function otherProgram(has: (table: string) => boolean, mayLackLog: boolean): string {
  if (has('api_check'))
    return 'is a database of Healthchecks. Import the response of its /api/v3/checks/ instead.';
  if (has('systems'))
    return 'is a database of Beszel, which cannot be imported. Install the agent on its hosts.';
  return `has no Uptime Kuma monitors.${mayLackLog ? ` They may be in its write-ahead log. ${KUMA_COPY_ADVICE}` : ''}`;
}

function readTable(database: Database, table: string, filter: string): Row[] {
  // A damaged page can hide rows without any error. The history is too large to check.
  const [verdict] = select(database, `PRAGMA integrity_check(${table})`);
  if (verdict?.integrity_check !== 'ok') throw new Error(`the table ${table} is inconsistent`);
  return select(database, `SELECT * FROM ${table} ${filter}`);
}

/** Shows the age of a copy. Damage to the history does not prevent an import. */
function lastHeartbeat(database: Database): SqlValue | undefined {
  try {
    return select(database, 'SELECT time FROM heartbeat ORDER BY id DESC LIMIT 1')[0]?.time;
  } catch {
    return undefined;
  }
}

/** Omits empty columns, which are most of them. */
function select(database: Database, query: string): Row[] {
  const [{ columns = [], values = [] } = {}] = database.exec(query);
  return values.map((row) =>
    Object.fromEntries(
      row.flatMap((value, at) =>
        (value === null || value === '') && !MIGRATED.has(columns[at] ?? '')
          ? []
          : [[columns[at], value instanceof Uint8Array ? new TextDecoder().decode(value) : value]],
      ),
    ),
  );
}
