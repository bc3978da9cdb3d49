import type { Sql } from '@/server/db/database';
import {
  currentEpochs,
  INCOMING,
  type IncomingSql,
  isNewer,
  ORIGIN_COLUMNS,
  type Origin,
} from '@/server/platform/report-origin';

// Most checks and collectors do not apply to a node. Their statuses are entries of one row for each
// node and kind: `key: [epoch, sequence, ...values]`. Saving an entry deletes the key's older row,
// and a row is created only from a report after its entry. So a row always hides an entry.

type InactiveKind = 'check' | 'collector';

export interface InactiveStatuses {
  readonly origin: Origin;
  readonly values: ReadonlyMap<string, readonly unknown[]>;
}

export interface InactiveTable {
  readonly kind: InactiveKind;
  /** SQL for the entries of `incoming` that may be stored. Default: all. */
  readonly acceptedEntries?: string;
  /** Common table expressions that remove the rows which `incoming.entries` replace. `$3` has the node IDs. */
  readonly replaceRows: string;
}

/** Saves the entries that are newer than the stored ones. Each node may appear only once. */
export async function saveInactive(
  sql: Sql,
  { kind, acceptedEntries = 'entries', replaceRows }: InactiveTable,
  reported: readonly InactiveStatuses[],
): Promise<void> {
  const some = reported.filter(({ values }) => values.size > 0);
  if (some.length === 0) return;
  const incoming = some.map(({ origin, values }) => ({
    ...origin,
    entries: Object.fromEntries(
      Array.from(values, ([key, own]) => [key, [origin.epoch, origin.sequence, ...own]]),
    ),
  }));
  await sql.query(
    `WITH incoming AS MATERIALIZED (
       SELECT * FROM jsonb_to_recordset($1::jsonb) AS incoming(${ORIGIN_COLUMNS}, entries jsonb)
     ), ${replaceRows}
     INSERT INTO "NodeInactive" AS stored ("nodeId", kind, entries)
     SELECT "nodeId", '${kind}', ${acceptedEntries} FROM incoming
     ON CONFLICT ("nodeId", kind) DO UPDATE SET entries = stored.entries || (excluded.entries - ARRAY(
       SELECT key FROM jsonb_each(stored.entries) before
       WHERE excluded.entries ? key AND NOT ${isAfterEntry('before.value', EXCLUDED)}))`,
    [JSON.stringify(incoming), currentEpochs(some), some.map(({ origin }) => origin.nodeId)],
  );
}

const EXCLUDED: IncomingSql = {
  epoch: '(excluded.entries -> key ->> 0)',
  sequence: '(excluded.entries -> key -> 1)::int8',
  current: '($2::jsonb ->> excluded."nodeId")',
};

function isAfterEntry(entry: string, incoming: IncomingSql): string {
  return isNewer({ epoch: `(${entry} ->> 0)`, sequence: `(${entry} -> 1)::int8` }, incoming);
}

/** SQL for a key's entry, or null. */
export function entrySql(kind: InactiveKind, nodeId: string, key: string): string {
  return `(SELECT entries -> ${key} FROM "NodeInactive" inactive
    WHERE inactive."nodeId" = ${nodeId} AND inactive.kind = '${kind}')`;
}

/** SQL for whether a report after `incoming` has made this key of its node inactive. */
export function hasNewerEntry(kind: InactiveKind, key: string): string {
  return `coalesce((SELECT NOT ${isAfterEntry('entry', INCOMING)}
    FROM (SELECT ${entrySql(kind, 'incoming."nodeId"', key)} AS entry OFFSET 0) found
    WHERE entry IS NOT NULL), false)`;
}

/** Removes the checks that the key lists in `incoming` lack. `$2` has the node IDs. */
export const DROP_UNLISTED_ENTRIES = `UPDATE "NodeInactive" inactive SET entries = entries - ARRAY(
    SELECT key FROM jsonb_each(entries - incoming.keys) WHERE ${isAfterEntry('value', INCOMING)})
  FROM incoming
  WHERE inactive."nodeId" = ANY($2::text[]) AND inactive."nodeId" = incoming."nodeId"
    AND inactive.kind = 'check' AND incoming.kind = 'check' AND entries - incoming.keys <> '{}'`;
