import type { Sql } from '@/server/db/database';

export interface StoredDashboard {
  readonly name: string;
  readonly text: string;
  /** SHA-256 of the file that this version replaced. */
  readonly replacedFile: string | null;
}

const SELECT = 'SELECT name, text, "replacedFile" FROM "Dashboard"';

export async function listDashboards(sql: Sql): Promise<readonly StoredDashboard[]> {
  return (await sql.query<StoredDashboard>(SELECT)).rows;
}

export async function findDashboard(sql: Sql, name: string): Promise<StoredDashboard | undefined> {
  return (await sql.query<StoredDashboard>(`${SELECT} WHERE name = $1`, [name])).rows[0];
}

/** Serialises changes, so that panels that are added at the same time are all kept. */
export async function lockDashboards(sql: Sql): Promise<void> {
  await sql.query('LOCK TABLE "Dashboard" IN EXCLUSIVE MODE');
}

/** A null `replacedFile` keeps the stored one, because another server may have that file. */
export async function saveDashboard(
  sql: Sql,
  { name, text, replacedFile }: StoredDashboard,
): Promise<void> {
  await sql.query(
    `INSERT INTO "Dashboard" (name, text, "replacedFile") VALUES ($1, $2, $3)
     ON CONFLICT (name) DO UPDATE SET text = excluded.text,
       "replacedFile" = coalesce(excluded."replacedFile", "Dashboard"."replacedFile")`,
    [name, text, replacedFile],
  );
}

export async function deleteDashboard(sql: Sql, name: string): Promise<void> {
  await sql.query('DELETE FROM "Dashboard" WHERE name = $1', [name]);
}
