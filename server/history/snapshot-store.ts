import {
  entriesOf,
  SNAPSHOT_PARTS,
  SNAPSHOT_RETENTION_MS,
  type SnapshotChanges,
  type SnapshotEntries,
  type SnapshotPart,
} from '@/common/fleet/node-snapshot';
import type { Database, Sql } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';

/** Maximum deltas between full snapshots, to keep reads cheap. */
const CHANGES_MAX = 40;

/** Maximum rows per node and part, to bound constantly changing data. */
const ROWS_MAX = 10_000;

/** The last recorded state of a node's part. */
export interface Recorded {
  readonly entries: SnapshotEntries;
  readonly wholeMs: number;
  readonly lastMs: number;
  /** The count and size of deltas since the full snapshot, and the size of that snapshot. */
  readonly rows: number;
  readonly changed: number;
  readonly whole: number;
}

interface Row {
  readonly nodeId: string;
  readonly lastAt: Date;
  readonly wholeAt: Date;
  readonly rows: number;
  /** Sizes in bytes: of all rows, and of the full snapshot. */
  readonly size: number;
  readonly whole: number;
  readonly changes: string;
}

/**
 * Aggregates "NodePast" rows into one JSON string, which is much cheaper in the embedded database.
 */
export const CHANGES_JSON = `'[' || string_agg(changes, ',' ORDER BY at) || ']'`;

/**
 * One part of each node at a past time, omitting nodes without data. The cost is independent of
 * history length: one index lookup per node, plus its rows since the last full snapshot.
 * @param nodeIds defaults to all nodes
 */
export async function findSnapshots(
  sql: Sql,
  part: SnapshotPart,
  atMs: number,
  nodeIds?: readonly string[],
): Promise<ReadonlyMap<string, Recorded>> {
  const { rows } = await sql.query<Row>(
    `SELECT node.id AS "nodeId", last."wholeAt", past.*
     FROM "Node" node, LATERAL (
       SELECT "wholeAt" FROM "NodePast" WHERE "nodeId" = node.id AND part = $1 AND at <= $2
       ORDER BY at DESC LIMIT 1) last, LATERAL (
       SELECT max(at) AS "lastAt", count(*)::int4 AS rows, sum(octet_length(changes))::int4 AS size,
         coalesce(sum(octet_length(changes)) FILTER (WHERE at = last."wholeAt"), 0)::int4 AS whole,
         ${CHANGES_JSON} AS changes
       FROM "NodePast" WHERE "nodeId" = node.id AND part = $1
         AND at >= last."wholeAt" AND at <= $2) past
     WHERE $3::text[] IS NULL OR node.id = ANY($3::text[])`,
    [part, new Date(atMs), nodeIds ?? null],
  );
  return new Map(rows.map((row) => [row.nodeId, recordedOf(row)]));
}

function recordedOf({ lastAt, wholeAt, rows, size, whole, changes }: Row): Recorded {
  return {
    entries: entriesOf(JSON.parse(changes) as SnapshotChanges[]),
    wholeMs: wholeAt.getTime(),
    lastMs: lastAt.getTime(),
    rows: rows - 1,
    changed: size - whole,
    whole,
  };
}

export interface Version {
  readonly atMs: number;
  readonly entries: SnapshotEntries;
}

/** Bounds the cost of a part that changes constantly. */
const VERSIONS_MAX = 100;

/** A part's state at the start of a period, if known, and after each of its latest changes. */
export async function findVersions(
  sql: Sql,
  wanted: { nodeId: string; part: SnapshotPart; fromMs: number; toMs: number },
): Promise<Version[]> {
  const { nodeId, part, fromMs, toMs } = wanted;
  const { rows } = await sql.query<{ at: Date; isWhole: boolean; changes: string }>(
    `SELECT at, at = "wholeAt" AS "isWhole", changes FROM "NodePast"
     WHERE "nodeId" = $1 AND part = $2 AND at > $3 AND at <= $4 ORDER BY at DESC LIMIT ${VERSIONS_MAX}`,
    [nodeId, part, new Date(fromMs), new Date(toMs)],
  );
  const startMs = rows.reduce((_, { at }) => at.getTime() - 1, fromMs);
  const first = (await findSnapshots(sql, part, startMs, [nodeId])).get(nodeId);
  const versions: Version[] = first ? [{ atMs: startMs, entries: first.entries }] : [];
  for (const { at, isWhole, changes } of rows.toReversed()) {
    const before = isWhole ? {} : Object.fromEntries(versions.at(-1)?.entries ?? []);
    const entries = entriesOf([before, JSON.parse(changes) as SnapshotChanges]);
    versions.push({ atMs: at.getTime(), entries });
  }
  return versions;
}

export interface NewSnapshot {
  readonly nodeId: string;
  readonly part: SnapshotPart;
  readonly atMs: number;
  /** The delta from the recorded state. */
  readonly changes: SnapshotChanges;
  /** The full current state. */
  readonly entries: SnapshotEntries;
  readonly before: Recorded | undefined;
}

/** Writes deltas, or a full snapshot once the deltas have reached its size. */
export async function addSnapshots(sql: Sql, snapshots: readonly NewSnapshot[]): Promise<void> {
  if (snapshots.length === 0) return;
  await sql.query(
    `INSERT INTO "NodePast" ("nodeId", part, at, "wholeAt", changes)
     SELECT * FROM unnest($1::text[], $2::text[], $3::timestamptz[], $4::timestamptz[], $5::text[])
     ON CONFLICT DO NOTHING`,
    [
      snapshots.map(({ nodeId }) => nodeId),
      snapshots.map(({ part }) => part),
      snapshots.map(({ atMs }) => new Date(atMs)),
      snapshots.map((one) => new Date(isWhole(one) ? one.atMs : (one.before?.wholeMs ?? one.atMs))),
      snapshots.map((one) =>
        JSON.stringify(isWhole(one) ? Object.fromEntries(one.entries) : one.changes),
      ),
    ],
  );
}

/** The result that `findSnapshots` returns after the write. */
export function recordedAfter(snapshots: NewSnapshot): Recorded {
  const { before, entries, atMs, changes } = snapshots;
  if (before === undefined || isWhole(snapshots)) {
    const whole = JSON.stringify(Object.fromEntries(entries)).length;
    return { entries, wholeMs: atMs, lastMs: atMs, rows: 0, changed: 0, whole };
  }
  const changed = before.changed + JSON.stringify(changes).length;
  return { ...before, entries, lastMs: atMs, rows: before.rows + 1, changed };
}

function isWhole({ before, changes }: NewSnapshot): boolean {
  if (before === undefined || before.rows >= CHANGES_MAX) return true;
  return before.changed + JSON.stringify(changes).length > before.whole;
}

/** Deletes expired snapshots, except those that define the start of the retained period. */
export async function expireSnapshots(database: Database, nowMs: number): Promise<void> {
  const { rows } = await database.query<{ id: string }>('SELECT id FROM "Node" ORDER BY id');
  for (const { id } of rows) {
    await database.query(
      `DELETE FROM "NodePast" old USING unnest($2::text[]) AS wanted(part), LATERAL (
         SELECT "wholeAt" FROM "NodePast" WHERE "nodeId" = $1 AND part = wanted.part
           AND at <= greatest($3::timestamptz, (SELECT at FROM "NodePast"
             WHERE "nodeId" = $1 AND part = wanted.part ORDER BY at DESC OFFSET ${ROWS_MAX} LIMIT 1))
         ORDER BY at DESC LIMIT 1) kept
       WHERE old."nodeId" = $1 AND old.part = wanted.part AND old.at < kept."wholeAt"
         AND NOT EXISTS (
           SELECT FROM "NodePast" link WHERE link."nodeId" = $1 AND link.part = old.part
             AND link."wholeAt" = old."wholeAt" AND link.at BETWEEN old."wholeAt" AND $3
             AND ${isRetained('link.at', SNAPSHOT_RETENTION_MS)})`,
      [id, SNAPSHOT_PARTS, new Date(nowMs - SNAPSHOT_RETENTION_MS)],
    );
  }
}

/** The time of the earliest snapshot. */
export async function firstSnapshotMs(sql: Sql): Promise<number | null> {
  const { rows } = await sql.query<{ at: Date | null }>(
    `SELECT min(first.at) AS at FROM "Node" node, LATERAL (
       SELECT at FROM "NodePast" WHERE "nodeId" = node.id AND part = 'node'
       ORDER BY at LIMIT 1) first`,
  );
  return rows[0]?.at?.getTime() ?? null;
}
