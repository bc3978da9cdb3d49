import type { Sql } from '@/server/db/database';
import { SNAPSHOT } from './journal-row';

/** A stored journal row. */
export interface Row {
  readonly id: bigint;
  readonly data: Uint8Array;
}

/** @returns its id */
export async function insertRow(sql: Sql, data: Uint8Array): Promise<number> {
  const { rows } = await sql.query<{ id: bigint }>(
    'INSERT INTO "SampleJournal" (data) VALUES ($1) RETURNING id',
    [data],
  );
  return Number(rows[0]?.id);
}

/** @returns the IDs that existed */
export async function deleteRows(sql: Sql, ids: readonly number[]): Promise<number[]> {
  const { rows } = await sql.query<{ id: bigint }>(
    'DELETE FROM "SampleJournal" WHERE id = ANY($1::int8[]) RETURNING id',
    [ids],
  );
  return rows.map(({ id }) => Number(id));
}

export async function existingIds(sql: Sql): Promise<ReadonlySet<number>> {
  const { rows } = await sql.query<{ id: bigint }>('SELECT id FROM "SampleJournal"');
  return new Set(rows.map(({ id }) => Number(id)));
}

export async function isAnySnapshot(sql: Sql, ids: readonly number[]): Promise<boolean> {
  if (ids.length === 0) return false;
  const { rows } = await sql.query(
    `SELECT FROM "SampleJournal"
     WHERE id = ANY($1::int8[]) AND get_byte(data, 1) = ${SNAPSHOT} LIMIT 1`,
    [ids],
  );
  return rows.length > 0;
}
