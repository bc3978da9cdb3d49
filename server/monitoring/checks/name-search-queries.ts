import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { documentKeysSql } from '@/server/db/document-sql';

/** The nodes and checks whose names match a search. */
export interface NameMatches {
  readonly nodeIds: readonly string[];
  readonly checks: readonly string[];
}

const NOTHING: NameMatches = { nodeIds: [], checks: [] };

/**
 * Searches distinct node and check names case-insensitively, using an index. Callers can reuse the
 * result.
 */
export async function findNameMatches(sql: Sql, text: string): Promise<NameMatches> {
  if (text === '') return NOTHING;
  const { rows } = await sql.query<NameMatches>(FIND, [text]);
  return rows[0] ?? NOTHING;
}

/** SQL for a case-insensitive substring match. */
export function has(column: string, text: string): string {
  return `strpos(lower(${column}), lower(${text})) > 0`;
}

/** The names of all reported checks. One that applies nowhere has no row, only a definition. */
export const CHECK_NAMES = `WITH RECURSIVE named("check") AS (
    (SELECT "check" FROM "NodeCheck" ORDER BY "check" LIMIT 1)
    UNION ALL
    SELECT (SELECT further."check" FROM "NodeCheck" further
            WHERE further."check" > named."check" ORDER BY further."check" LIMIT 1)
    FROM named WHERE named."check" IS NOT NULL)
  SELECT "check" AS name FROM named WHERE "check" IS NOT NULL
  UNION SELECT key FROM (${documentKeysSql("'check'")}) defined WHERE key <> '${ALL_KEYS}'`;

const FIND = `SELECT ARRAY(SELECT id FROM "Node" n
               WHERE ${has('n.name', '$1')} OR ${has('n.hostname', '$1')}) AS "nodeIds",
    ARRAY(SELECT name FROM (${CHECK_NAMES}) known WHERE ${has('name', '$1')}) AS checks`;
