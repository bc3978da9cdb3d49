import type { Database } from '@/server/db/database';

/** Empties every table and restarts its sequences. */
export async function emptyTables(database: Database): Promise<void> {
  if (database.kind === 'pglite') return await emptyEmbedded(database);
  const tables = await tablesWhere(database, 'TRUE');
  await database.query(`TRUNCATE ${tables.join(', ')} RESTART IDENTITY CASCADE`);
}

/**
 * TRUNCATE recreates the files of all tables and indexes, which costs PGlite 0.5 s. Deleting is far
 * cheaper, but earlier rows must not affect the order of later ones: VACUUM frees their pages, and
 * the planner's statistics return to those of a new table.
 */
async function emptyEmbedded(database: Database): Promise<void> {
  const used = await tablesWhere(database, 'pg_relation_size(oid) > 0');
  if (used.length > 0) {
    // Foreign keys are checked at the end of the statement.
    const deletions = used.map((table, index) => `d${index} AS (DELETE FROM ${table})`);
    await database.query(`WITH ${deletions.join(', ')} SELECT 1`);
    await database.query(`VACUUM ${used.join(', ')}`);
  }
  await database.query(`
    WITH tables AS (
      UPDATE pg_class SET reltuples = -1, relpages = 0 WHERE ${TABLES} AND reltuples >= 0
      RETURNING oid
    ) DELETE FROM pg_statistic WHERE starelid IN (SELECT oid FROM tables)`);
  await database.query(`SELECT setval(seqrelid, seqstart, false)::text FROM pg_sequence`);
}

const TABLES = `relnamespace = 'public'::regnamespace AND relkind = 'r'
  AND relname <> '_prisma_migrations'`;

async function tablesWhere(database: Database, condition: string): Promise<string[]> {
  const { rows } = await database.query<{ name: string }>(
    `SELECT quote_ident(relname)::text AS name FROM pg_class WHERE ${TABLES} AND ${condition}`,
  );
  return rows.map(({ name }) => name);
}
