import type { ChangedNode, FleetChanges } from '@/common/admin/history-view';
import {
  changesBetween,
  entriesOf,
  SNAPSHOT_PARTS,
  type SnapshotChanges,
  type SnapshotPart,
} from '@/common/fleet/node-snapshot';
import type { Sql } from '@/server/db/database';
import { CHANGES_JSON, firstSnapshotMs } from './snapshot-store';

/** The maximum nodes read, since all parts of each may have changed. */
const NODES_MAX = 25;
/** The maximum entries counted per part when ranking activity. */
const COUNTED_MAX = 20;
const EXAMPLES_MAX = 5;

/** Node changes between two times. Reads only nodes and parts written in that period. */
export async function fleetChanges(sql: Sql, fromMs: number, toMs: number): Promise<FleetChanges> {
  const touched = await mostTouched(sql, fromMs, toMs);
  const nodeIds = touched.slice(0, NODES_MAX);
  const found = new Map<string, Changed>();
  for (const part of SNAPSHOT_PARTS) {
    for (const row of await findChanged(sql, part, { fromMs, toMs, nodeIds })) {
      const known = found.get(row.nodeId) ?? { total: 0, counts: {}, examples: [] };
      found.set(row.nodeId, known);
      note(known, part, differencesIn(row));
    }
  }
  const changed = [...found].filter(([, { total }]) => total > 0);
  const shown = changed.sort(([, one], [, other]) => other.total - one.total);
  const names = await namesOf(
    sql,
    shown.map(([id]) => id),
  );
  const nodes = shown.map(([nodeId, { counts, examples }]) => {
    return { nodeId, name: names.get(nodeId) ?? nodeId, counts, examples };
  });
  const total = changed.length + touched.length - nodeIds.length;
  return { fromMs, toMs, sinceMs: await firstSnapshotMs(sql), nodes, total };
}

async function namesOf(sql: Sql, ids: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const { rows } = await sql.query<{ id: string; name: string }>(
    'SELECT id, name FROM "Node" WHERE id = ANY($1::text[])',
    [ids],
  );
  return new Map(rows.map(({ id, name }) => [id, name]));
}

interface Changed {
  total: number;
  readonly counts: Partial<Record<SnapshotPart, number>>;
  readonly examples: ChangedNode['examples'][number][];
}

function note(changed: Changed, part: SnapshotPart, differences: readonly Different[]): void {
  if (differences.length === 0) return;
  changed.total += differences.length;
  changed.counts[part] = differences.length;
  const room = EXAMPLES_MAX - changed.examples.length;
  if (room === 0) return;
  const sorted = differences.toSorted((one, other) => (one.key < other.key ? -1 : 1));
  changed.examples.push(...sorted.slice(0, room).map((one) => ({ part, ...one })));
}

/** Nodes with snapshots in the period, most entries first. */
async function mostTouched(sql: Sql, fromMs: number, toMs: number): Promise<readonly string[]> {
  const { rows } = await sql.query<{ id: string }>(
    `SELECT node.id FROM unnest($3::text[]) AS wanted(part), "Node" node, LATERAL (
       SELECT FROM "NodePast" WHERE "nodeId" = node.id AND part = wanted.part
         AND at > $1 AND at <= $2 LIMIT ${COUNTED_MAX}) entry
     GROUP BY node.id ORDER BY count(*) DESC, node.id`,
    [new Date(fromMs), new Date(toMs), SNAPSHOT_PARTS],
  );
  return rows.map(({ id }) => id);
}

interface Touched {
  readonly nodeId: string;
  /**
   * `SnapshotChanges` as JSON, oldest first. Applied in order, they give the state at the start.
   */
  readonly before: string;
  /** The state at the end if `isWhole`, otherwise the changes since the start. */
  readonly after: string;
  readonly isWhole: boolean;
}

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  readonly nodeIds: readonly string[];
}

/** The nodes with snapshots of this part from both before and after the start. */
async function findChanged(sql: Sql, part: SnapshotPart, { fromMs, toMs, nodeIds }: Span) {
  const own = `FROM "NodePast" WHERE "nodeId" = node.id AND part = $1`;
  const { rows } = await sql.query<Touched>(
    `SELECT node.id AS "nodeId", before.changes AS before, after.changes AS after,
       last."wholeAt" > $2 AS "isWhole"
     FROM "Node" node,
       LATERAL (SELECT "wholeAt" ${own} AND at > $2 AND at <= $3 ORDER BY at DESC LIMIT 1) last,
       LATERAL (SELECT "wholeAt" ${own} AND at <= $2 ORDER BY at DESC LIMIT 1) first,
       LATERAL (SELECT ${CHANGES_JSON} AS changes ${own}
         AND at >= first."wholeAt" AND at <= $2) before,
       LATERAL (SELECT ${CHANGES_JSON} AS changes ${own}
         AND at > $2 AND at >= last."wholeAt" AND at <= $3) after
     WHERE node.id = ANY($4::text[])`,
    [part, new Date(fromMs), new Date(toMs), nodeIds],
  );
  return rows;
}

interface Different {
  readonly key: string;
  readonly from: string | null;
  readonly to: string | null;
}

function differencesIn({ before, after, isWhole }: Touched): readonly Different[] {
  const [earlier, later] = [before, after].map((json) => JSON.parse(json) as SnapshotChanges[]);
  const changes: SnapshotChanges = isWhole
    ? changesBetween(entriesOf(earlier ?? []), entriesOf(later ?? []))
    : Object.assign(Object.create(null), ...(later ?? []));
  return Object.entries(changes).flatMap(([key, to]) => {
    const from = earlier?.findLast((one) => Object.hasOwn(one, key))?.[key] ?? null;
    return from === to ? [] : [{ key, from, to }];
  });
}
