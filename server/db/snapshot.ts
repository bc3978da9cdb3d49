import type { Sql, Transactional } from './database';

/**
 * Runs several reads on one state of the database. On the embedded database they also wait only
 * once for other work, instead of once each.
 */
export function readSnapshot<Result>(
  database: Transactional,
  read: (sql: Sql) => Promise<Result>,
): Promise<Result> {
  return database.transaction(async (sql) => {
    await sql.query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY');
    return read(sql);
  });
}
