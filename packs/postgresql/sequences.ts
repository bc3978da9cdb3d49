import type { CollectContext } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { queryRows } from './session';

export interface Sequence {
  readonly oid: number;
  readonly schema: string;
  readonly name: string;
  readonly first: string;
  /** Its own limit, or that of the narrowest column that it fills, also through foreign keys. */
  readonly limit: string;
  /** Such as `orders.id, integer`. */
  readonly column: string | null;
  /** Null without the SELECT or USAGE privilege, which pg_monitor lacks. */
  readonly last: string | null;
  /** Relative to the data directory. */
  readonly file: string | null;
}

/** Each sequence stays locked until the statement ends, and the lock table is shared. */
const PAGE = 250;
const LIMIT_MS = 20_000;

const statement = (afterOid: number): string => `
SET LOCAL lock_timeout = 500; SET LOCAL statement_timeout = ${LIMIT_MS};
SET LOCAL search_path = pg_catalog;
WITH page AS (
  SELECT seq.*, relname, relnamespace, relpersistence
  FROM pg_sequence AS seq JOIN pg_class ON pg_class.oid = seqrelid
  WHERE relpersistence <> 't' AND NOT seqcycle AND seqrelid > '${afterOid}'::oid
  ORDER BY seqrelid LIMIT ${PAGE}
)
SELECT seqrelid AS oid, relnamespace::regnamespace::text AS schema, relname AS name, "column",
  CASE WHEN seqincrement > 0 THEN greatest(seqmin, -top - 1) ELSE least(seqmax, top) END AS first,
  CASE WHEN seqincrement > 0 THEN least(seqmax, top) ELSE greatest(seqmin, -top - 1) END AS "limit",
  CASE WHEN has_sequence_privilege(seqrelid, 'SELECT, USAGE')
    THEN coalesce(pg_sequence_last_value(seqrelid), seqstart) END AS last,
  -- Checkpoints do not write an unlogged sequence.
  CASE WHEN relpersistence = 'p' THEN pg_relation_filepath(seqrelid) END AS file
FROM page LEFT JOIN LATERAL (
  WITH RECURSIVE uses AS (
    SELECT refobjid AS relation, refobjsubid AS number FROM pg_depend
    WHERE classid = 'pg_class'::regclass AND objid = seqrelid AND deptype IN ('a', 'i')
    UNION
    SELECT adrelid, adnum FROM pg_depend JOIN pg_attrdef ON pg_attrdef.oid = objid
    WHERE classid = 'pg_attrdef'::regclass AND refclassid = 'pg_class'::regclass AND refobjid = seqrelid
    UNION
    -- pg_constraint has no index on the referenced table.
    SELECT conrelid, conkey[array_position(confkey, number::smallint)]
    FROM uses JOIN pg_depend ON refobjid = relation AND refobjsubid = number
    JOIN pg_constraint ON pg_constraint.oid = objid AND confrelid = relation
    WHERE classid = 'pg_constraint'::regclass AND refclassid = 'pg_class'::regclass
  )
  SELECT format('%s.%s, %s', filled.relname, attname, format_type(atttypid, NULL)) AS "column",
    CASE attlen WHEN 2 THEN 32767 WHEN 4 THEN 2147483647 END::bigint AS top
  FROM uses
  JOIN pg_attribute ON attrelid = relation AND attnum = number
  JOIN pg_class AS filled ON filled.oid = relation
  JOIN pg_type ON pg_type.oid = atttypid
  WHERE ARRAY[atttypid, typbasetype]::regtype[] && '{int2,int4,int8}'
  ORDER BY attlen, relation LIMIT 1
) AS narrowest ON true
ORDER BY seqrelid`;

/** The sequences of a database that can end. */
export async function* sequencesOf(
  context: CollectContext,
  database: string,
): AsyncGenerator<Sequence> {
  const signal = timeLimit(context.signal, LIMIT_MS);
  for (let after: number | undefined = 0; after !== undefined;) {
    const rows = await queryRows({ ...context, signal }, statement(after), database);
    const page = rows as unknown as readonly Sequence[];
    yield* page;
    after = page[PAGE - 1]?.oid;
  }
}

const SEQUENCE_MAGIC = 0x1717;
const PAGE_BYTES_MAX = 32_768;

/**
 * A sequence's value at the last checkpoint. Since PostgreSQL 10, its file is one page with one
 * tuple that starts with the value; see "Database Page Layout" in the manual.
 * @returns null before its first checkpoint; `undefined` if it is unreadable or in another format
 */
export async function checkpointedValue(
  host: Host,
  path: string,
): Promise<string | null | undefined> {
  try {
    let page = Buffer.alloc(0);
    for await (const chunk of host.stream(path)) {
      page = Buffer.concat([page, chunk]);
      if (page.length > PAGE_BYTES_MAX) return undefined;
    }
    if (page.every((byte) => byte === 0)) return null;
    if (page.readUInt32LE(page.readUInt16LE(16)) !== SEQUENCE_MAGIC) return undefined;
    const tuple = page.readUInt16LE(24) & 0x7fff;
    return String(page.readBigInt64LE(tuple + page.readUInt8(tuple + 22)));
  } catch {
    return undefined;
  }
}
