import { isRefusal } from './queries';
import type { Session } from './session';

/** MariaDB logs the system's time, and MySQL adds a time zone. */
export const TIMESTAMP = /^([\d-]{10})[T ]+([\d:]{7,8})(?:\.\d+)?(Z|[+-][\d:]{5})?/;

/**
 * A repair or check sets check_time only if it succeeds. create_time shows a rebuild only where it
 * comes from the index file; elsewhere, any ALTER can set it.
 */
const REPAIRS = `
SELECT table_schema AS db,
  IF(engine IN ('MyISAM', 'Aria') AND @@version LIKE '%MariaDB%',
    GREATEST(create_time, COALESCE(check_time, create_time)), check_time)
  >= CONVERT_TZ(?, ?, @@time_zone) AS repaired
FROM information_schema.tables WHERE table_name = ?`;
const ER_UNKNOWN_TABLE = 1109;

/** @returns a row for each table of this name; none if it was dropped */
export function repairsOf(
  session: Session,
  name: string,
  timestamp: string,
): ReturnType<Session['rows']> {
  const [table = '', database] = name.split('.').reverse();
  const [, date = '', time = '', zone = 'SYSTEM'] = TIMESTAMP.exec(timestamp) ?? [];
  const values = [`${date} ${time}`, zone === 'Z' ? '+00:00' : zone, table];
  return database
    ? session.rows(`${REPAIRS} AND table_schema = ?`, [...values, database])
    : session.rows(REPAIRS, values);
}

/** A file name has `@002d` for a hyphen. */
export function decoded(name: string): string {
  return name.replace(/@([\da-f]{4})/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
}

interface InnodbTable {
  readonly name: string;
  /** The ID of its tablespace. */
  readonly space: string;
}

/**
 * InnoDB's tables and partitions by ID, which a rebuild changes and a rename does not. Never use
 * `innodb_tablespaces` instead: it reads every file, and an empty one stops MySQL.
 * @returns `undefined` without the PROCESS privilege
 */
export async function innodbTables(
  session: Session,
): Promise<ReadonlyMap<string, InnodbTable> | undefined> {
  const nameOf = (path: string): string => decoded(path.replace(/#.*/, '').replace('/', '.'));
  for (const view of ['innodb_sys_tables', 'innodb_tables']) {
    try {
      const rows = await session.rows(
        `SELECT table_id AS id, name AS path, space AS space FROM information_schema.${view}`,
      );
      if (rows.length > 0)
        return new Map(
          rows.map(({ id, path, space }) => [
            String(id),
            { name: nameOf(String(path)), space: String(space) },
          ]),
        );
    } catch (error) {
      if (!isRefusal(error) && Object(error).errno !== ER_UNKNOWN_TABLE) throw error;
    }
  }
  return undefined;
}
