import type { DesiredState } from '@/common/fleet/desired-state';
import {
  NODE_STATUSES,
  type NodeCounts,
  type NodeDetail,
  type NodeEdit,
  type NodeRow,
  type NodeStatusName,
  STALE_AFTER_MS,
} from '@/common/fleet/node';
import type { NodeQuery } from '@/common/fleet/node-query';
import type { Database, Sql } from '@/server/db/database';
import type { NodeModel } from '@/server/db/generated/models';
import { memberOfSql } from './node-group-store';
import type { HealthMoment } from './node-health-queries';
import { searchNodes } from './node-list-queries';
import {
  intervalsOf,
  nodeDetail,
  nodeRow,
  ROW_SQL,
  type StoredRow,
  type Unmarked,
} from './node-row';
import { HAS_AGENT, statusSql } from './status-sql';

export interface NewNode {
  readonly id: string;
  readonly publicKey: Uint8Array<ArrayBuffer>;
  readonly hostname: string;
  /** Empty for the default zone. */
  readonly zone?: string;
}

export interface EditedNode {
  readonly before: Unmarked<NodeDetail>;
  readonly after: Unmarked<NodeDetail>;
}

export type NodeStore = ReturnType<typeof createNodeStore>;

/** Stores nodes. States are time-dependent, so each query takes the current time. */
export function createNodeStore(database: Database) {
  return { ...nodeQueries(database), ...nodeChanges(database) };
}

function nodeChanges({ prisma }: Database) {
  return {
    /** @returns false if the node already exists */
    async add(node: NewNode): Promise<boolean> {
      const { count } = await prisma.node.createMany({
        data: [{ ...node, name: node.hostname }],
        skipDuplicates: true,
      });
      return count === 1;
    },

    /** Locks the existing nodes among `ids` for an edit, in the order that ingest uses. */
    async lock(sql: Sql, ids: readonly string[]): Promise<Unmarked<NodeDetail>[]> {
      const { rows } = await sql.query<NodeModel>(
        'SELECT * FROM "Node" WHERE id = ANY($1::text[]) ORDER BY id FOR UPDATE',
        [ids],
      );
      return rows.map((row) => nodeDetail(row));
    },

    /** Saves the settings and increments the revision, past the agent's if it is ahead of a restore. */
    async edit(sql: Sql, edit: NodeEdit): Promise<EditedNode | undefined> {
      const found = await sql.query<NodeModel>('SELECT * FROM "Node" WHERE id = $1 FOR UPDATE', [
        edit.nodeId,
      ]);
      const before = found.rows[0];
      const edited = await sql.query<NodeModel>(
        `UPDATE "Node" SET "displayName" = $2, groups = $3,
           "memberOf" = ${memberOfSql('$3::text[]')},
           name = CASE WHEN $2 <> '' THEN $2 WHEN "displayName" <> '' THEN hostname ELSE name END,
           "collectorIntervals" = $4::jsonb,
           owner = coalesce($5, owner), note = coalesce($6, note),
           "desiredRevision" = CASE WHEN ${HAS_AGENT}
             THEN greatest("desiredRevision", "appliedRevision") + 1 ELSE 0 END
         WHERE id = $1 RETURNING *`,
        [
          edit.nodeId,
          edit.displayName,
          [...new Set(edit.groups)].sort(),
          JSON.stringify(edit.collectorIntervalsMs),
          edit.owner ?? null,
          edit.note ?? null,
        ],
      );
      const after = edited.rows[0];
      if (before === undefined || after === undefined) return undefined;
      return { before: nodeDetail(before), after: nodeDetail(after) };
    },
  };
}

function nodeQueries(database: Database) {
  const { prisma } = database;

  const rowsOf = (ids: readonly string[]) => findRows(database, ids);

  return {
    async find(id: string): Promise<Unmarked<NodeDetail> | undefined> {
      const node = await prisma.node.findUnique({ where: { id } });
      if (node === null) return undefined;
      const [token, relay] = await Promise.all([
        prisma.enrolmentToken.findUnique({ where: { id: node.enrolmentTokenId } }),
        prisma.node.findUnique({ where: { id: node.through }, select: { name: true } }),
      ]);
      return nodeDetail(node, { enrolledBy: token?.note ?? '', relayName: relay?.name ?? '' });
    },

    async page(
      wanted: NodeQuery,
      moment: HealthMoment,
    ): Promise<{ rows: Unmarked<NodeRow>[]; total: number }> {
      const { ids, total } = await searchNodes(database, wanted, moment);
      return { rows: inOrder(ids, await rowsOf(ids)), total };
    },

    rows: rowsOf,

    counts: (nowMs: number) => countNodes(database, nowMs),

    async desired(id: string): Promise<DesiredState | undefined> {
      const node = await prisma.node.findUnique({ where: { id }, select: DESIRED });
      if (node === null) return undefined;
      return {
        revision: node.desiredRevision,
        displayName: node.displayName,
        groups: node.groups,
        collectorIntervalsMs: intervalsOf(node),
      };
    },
  };
}

const DESIRED = {
  desiredRevision: true,
  displayName: true,
  groups: true,
  collectorIntervals: true,
} as const;

/**
 * Sorted by name. Avoids Prisma, which is slow for many rows: live pages fetch every reporting
 * node.
 */
export async function findRows(sql: Sql, ids: readonly string[]): Promise<Unmarked<NodeRow>[]> {
  const { rows } = await sql.query<StoredRow>(
    `SELECT ${ROW_SQL} FROM "Node" WHERE id = ANY($1::text[]) ORDER BY name, id`,
    [ids],
  );
  return rows.map(nodeRow);
}

export async function countNodes(sql: Sql, nowMs: number): Promise<NodeCounts> {
  const { rows } = await sql.query<{ standing: NodeStatusName; nodes: number }>(
    `SELECT ${statusSql({ staleBefore: '$1' })} AS standing, count(*)::int4 AS nodes FROM "Node" GROUP BY 1`,
    [new Date(nowMs - STALE_AFTER_MS)],
  );
  const found = new Map(rows.map(({ standing, nodes }) => [standing, nodes]));
  const counted = NODE_STATUSES.map((status) => [status, found.get(status) ?? 0]);
  return Object.fromEntries(counted) as NodeCounts;
}

/** Omits nodes deleted between the two queries. */
function inOrder(ids: readonly string[], rows: readonly Unmarked<NodeRow>[]): Unmarked<NodeRow>[] {
  const byId = new Map(rows.map((row) => [row.id, row]));
  return ids.flatMap((id) => byId.get(id) ?? []);
}

export async function nodeNames(
  sql: Sql,
  ids: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const { rows } = await sql.query<{ id: string; name: string }>(
    'SELECT id, name FROM "Node" WHERE id = ANY($1::text[])',
    [ids],
  );
  return new Map(rows.map(({ id, name }) => [id, name]));
}
