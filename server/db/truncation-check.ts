import type { PGlite } from '@electric-sql/pglite';
import { messageOf } from '@/common/base/errors';

/** Tables up to this size are always verified; larger ones only if their size is suspicious. */
const SMALL_BYTES = 2 * 1024 * 1024;

/** An index of one page has never held a row. */
const TABLES_TO_VERIFY = `
  SELECT c.oid::regclass::text AS name,
    (SELECT string_agg(pg_get_indexdef(i.indexrelid, n, false), ', ' ORDER BY n)
     FROM generate_series(1, i.indnkeyatts) n) AS key
  FROM pg_class c JOIN pg_index i ON i.indrelid = c.oid AND i.indisprimary,
    pg_relation_size(c.oid) AS bytes
  WHERE c.relnamespace = 'public'::regnamespace AND pg_relation_size(i.indexrelid) <> 8192
    AND (bytes <= ${SMALL_BYTES} OR bytes % 8192 <> 0 OR bytes < c.relpages::int8 * 8192)`;

/**
 * Page checksums do not detect a table file that lost its end: a sequential scan just returns fewer
 * rows. The primary key still points to the lost rows, so reading the table through it fails.
 *
 * @throws {Error} naming the damaged table
 */
export async function assertNotTruncated(pglite: Pick<PGlite, 'query' | 'exec'>): Promise<void> {
  const { rows } = await pglite.query<{ name: string; key: string }>(TABLES_TO_VERIFY);
  for (const { name, key } of rows) {
    try {
      await pglite.exec(`SET LOCAL enable_sort = off;
        SELECT count(ctid) FROM (SELECT ctid FROM ${name} ORDER BY ${key}) rows`);
    } catch (cause) {
      throw new Error(`table ${name} is truncated or damaged: ${messageOf(cause)}`, { cause });
    }
  }
}
