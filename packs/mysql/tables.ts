import {
  type DatabaseReading,
  type Finding,
  unread,
  usageText,
  usedPercent,
} from '@/agent/collectors/service/database-scan';
import { isRefusal } from './queries';
import type { Session } from './session';
import { decoded } from './table-repairs';

/**
 * MySQL 8 would return day-old counters, and NO_BACKSLASH_ESCAPES would break the quoting of
 * names. Each product ignores the other's comments.
 */
export const SCAN_SETTINGS = `SET SESSION lock_wait_timeout = 1, sql_mode = ''
  /*M!100101 , max_statement_time = 15 */ /*!50708 , max_execution_time = 15000 */
  /*!80003 , information_schema_stats_expiry = 0 */`;

const TABLES = `
SELECT table_name AS name, table_type AS type, auto_increment AS next,
  table_comment AS comment
FROM information_schema.tables WHERE table_schema = ? AND table_type NOT LIKE '%VIEW'`;
const COLUMNS = `
SELECT table_name AS name, column_name AS field, column_type AS type
FROM information_schema.columns WHERE table_schema = ? AND extra LIKE '%auto_increment%'`;

const BITS: Readonly<Record<string, number>> = {
  tinyint: 8,
  smallint: 16,
  mediumint: 24,
  int: 32,
  bigint: 64,
};
/** ER_LOCK_WAIT_TIMEOUT, ER_LOCK_DEADLOCK and ER_WARN_I_S_SKIPPED_TABLE. */
const LOCKED = new Set([1205, 1213, 1684]);
/** The errors of a table with damaged or missing files. */
const DAMAGED = new Set([
  29, 126, 127, 130, 134, 144, 145, 1017, 1030, 1033, 1034, 1194, 1195, 1712, 1812, 1877, 1932,
]);
/** ER_CANT_GET_STAT and ER_TABLESPACE_MISSING, with which Oracle's MySQL lists such a table. */
const NO_TABLESPACE = new Set([1013, 1812]);
/** A warning names a table in quotes, or a partitioned one by its path. */
const WARNED_TABLE = / table (?:`((?:[^`]|``)+)`\.`((?:[^`]|``)+)`|([\w@]+)\/([\w@]+))/;

/** Finds tables that cannot be opened and, with `percent`, IDs that are near their limit. */
export async function readTables(
  session: Session,
  database: string,
  percentMin: number,
): Promise<DatabaseReading> {
  const warnings: Readonly<Record<string, unknown>>[] = [];
  const list = async (statement: string): ReturnType<Session['rows']> => {
    const rows = await session.rows(statement, [database]);
    warnings.push(...(await session.rows('SHOW WARNINGS')));
    return rows;
  };
  const busy = unread('busy', 'a table is locked');
  try {
    const tables = await list(TABLES);
    const columns = new Map((await list(COLUMNS)).map((column) => [column.name, column]));
    if (warnings.some(({ Code }) => LOCKED.has(Number(Code)))) return busy;
    const errors = warnings.filter(({ Code }) => DAMAGED.has(Number(Code)));
    const findings = tables.flatMap(({ name: table, next, comment }): Finding | [] => {
      const name = `${database}.${table}`;
      const column = columns.get(table);
      // The error replaces the table's comment.
      if (errors.some(({ Message }) => Message === comment))
        return { name, text: `cannot be opened: ${String(comment).slice(0, 200)}` };
      return column ? counter(`${name}.${column.field}`, column.type, Number(next)) : [];
    });
    const named = new Set(findings.map(({ name }) => name));
    findings.push(...withoutTablespace(warnings).filter(({ name }) => !named.has(name)));
    const hidden: unknown[] = [];
    for (const { name } of tables.filter(({ type }) => type === 'SEQUENCE'))
      await sequence(session, database, String(name)).then(
        (found) => findings.push(found),
        (error: unknown) => (isRefusal(error) ? hidden.push(name) : Promise.reject(error)),
      );
    const text = `GRANT SELECT on its sequences to the user: ${hidden.slice(0, 5).join(', ')}`;
    return {
      findings: findings.filter(({ percent = 100 }) => percent >= percentMin),
      count: tables.length,
      ...(hidden.length > 0 && { gap: { kind: 'denied', text } }),
    };
  } catch (error) {
    if (LOCKED.has(Object(error).errno)) return busy;
    throw error;
  }
}

function withoutTablespace(warnings: readonly Readonly<Record<string, unknown>>[]): Finding[] {
  const names = warnings.flatMap(({ Code, Message }) => {
    const match = NO_TABLESPACE.has(Number(Code)) ? WARNED_TABLE.exec(String(Message)) : null;
    if (match === null) return [];
    const name = match.slice(1).filter(Boolean).join('.');
    return match[1] === undefined ? decoded(name) : name.replaceAll('``', '`');
  });
  const text = 'cannot be opened: its .ibd file is missing, damaged or discarded';
  return [...new Set(names)].map((name) => ({ name, text }));
}

function counter(name: string, columnType: unknown, next: number): Finding {
  const type = String(columnType).replace(/\(.*\)| zerofill/g, '');
  const [base = '', unsigned] = type.split(' ');
  const limit = 2n ** BigInt((BITS[base] ?? 64) - (unsigned ? 0 : 1)) - 1n;
  const percent = usedPercent(next, 0, Number(limit));
  return { name, percent, text: `column ${name} (${type}) ${usageText(percent, limit)}` };
}

/** MariaDB shows only the end of the cached values, so the cache counts as unused. */
async function sequence(session: Session, database: string, table: string): Promise<Finding> {
  const [row = {}] = await session.rows('SELECT * FROM ??.??', [database, table]);
  const step = Number(row.increment) || 1;
  const range = [Number(row.minimum_value), Number(row.maximum_value)];
  const [first = 0, limit = 0] = step > 0 ? range : range.reverse();
  const last = Number(row.next_not_cached_value) - step * Number(row.cache_size);
  const percent = row.cycle_option ? 0 : usedPercent(last, first, limit);
  const name = `${database}.${table}`;
  return { name, percent, text: `sequence ${name} ${usageText(percent, limit)}` };
}
