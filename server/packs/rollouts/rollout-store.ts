import type { RolloutPlan, RolloutState } from '@/common/packs/rollout';
import { type RolloutPolicy, rolloutPolicy } from '@/common/packs/rollout-policy';
import type { Rollout, RolloutNode } from '@/common/packs/rollout-progress';
import type { Capability } from '@/common/protocol/capabilities';
import { UNDONE_MAX } from '@/common/protocol/pack-deployments';
import type { Sql } from '@/server/db/database';
import { toJson } from '@/server/db/json-column';

export interface StoredRollout extends Rollout {
  readonly scope: string;
  /** The previous revision; 0 for none. */
  readonly base: number;
  readonly author: string;
  readonly authorId: string;
  /** The API token that started it; empty for none. */
  readonly tokenId: string;
  /** That token requires approval, whatever the policy says. */
  readonly needsApproval: boolean;
  readonly createdMs: number;
  /** Earlier numbers of this rollout. */
  readonly superseded: readonly number[];
}

/** The revision that started a rollout, which has its reason and its changed files. */
export function firstRevisionOf({ superseded, revision }: StoredRollout): number {
  return superseded[0] ?? revision;
}

type Row = Omit<StoredRollout, 'nodes' | 'createdMs' | 'lookedMs'> & {
  readonly createdAt: Date;
  readonly lookedAt: Date;
};

const COLUMNS =
  'scope, revision, base, plan, state, reason, wave, "heldMs", author, "authorId", "createdAt", "lookedAt", "tokenId", "needsApproval", superseded';
export const OPEN = `state NOT IN ('done', 'undone')`;

export interface NewRollout
  extends Pick<
    StoredRollout,
    | 'scope'
    | 'revision'
    | 'base'
    | 'author'
    | 'authorId'
    | 'tokenId'
    | 'needsApproval'
    | 'createdMs'
  > {
  readonly plan: RolloutPlan;
  readonly state: RolloutState;
}

export async function addRollout(sql: Sql, rollout: NewRollout): Promise<void> {
  const { scope, revision, base, state, author, authorId, tokenId, needsApproval } = rollout;
  const createdAt = new Date(rollout.createdMs);
  await sql.prisma.packRollout.create({
    data: {
      ...{ scope, revision, base, state, author, authorId, tokenId, needsApproval, createdAt },
      ...{ plan: toJson(rollout.plan), reason: '', wave: 0, heldMs: 0, lookedAt: createdAt },
    },
  });
}

interface UnfinishedRollout {
  readonly scope: string;
  /** False if it has stopped, and only confirmations of its rollback are missing. */
  readonly isActive: boolean;
}

/** One small statement, because an idle server repeats it at every poll. */
export async function findUnfinishedRollouts(sql: Sql): Promise<readonly UnfinishedRollout[]> {
  const { rows } = await sql.query<UnfinishedRollout>(
    `SELECT scope, state <> 'undone' AS "isActive" FROM "PackRollout" rollout
     WHERE state IN ('running', 'paused') OR state = 'undone' AND EXISTS (
       SELECT FROM "PackRolloutNode" sent
       WHERE (sent.scope, sent.revision) = (rollout.scope, rollout.revision)
         AND sent."isSent" AND NOT sent."isRolledBack")
     ORDER BY scope`,
  );
  return rows;
}

/** Locks the open rollout, so that no other server advances it during this transaction. */
export async function lockOpenRollout(sql: Sql, scope: string): Promise<StoredRollout | undefined> {
  const { rows } = await sql.query<Row>(
    `SELECT ${COLUMNS} FROM "PackRollout" WHERE scope = $1 AND ${OPEN} FOR UPDATE`,
    [scope],
  );
  return (await withNodes(sql, scope, rows))[0];
}

/** The newest first. */
export async function listRollouts(
  sql: Sql,
  scope: string,
  limit: number,
): Promise<readonly StoredRollout[]> {
  const { rows } = await sql.query<Row>(
    `SELECT ${COLUMNS} FROM "PackRollout" WHERE scope = $1 ORDER BY revision DESC LIMIT $2`,
    [scope, limit],
  );
  return withNodes(sql, scope, rows);
}

async function withNodes(
  sql: Sql,
  scope: string,
  rollouts: readonly Row[],
): Promise<readonly StoredRollout[]> {
  if (rollouts.length === 0) return [];
  const { rows } = await sql.query<
    Omit<RolloutNode, 'sinceMs'> & { readonly revision: number; readonly since: Date }
  >(
    `SELECT revision, "nodeId", wave, state, since, reason, known, pinned, "isSent", probes,
       "newFailures", "editedChecks" FROM "PackRolloutNode"
     WHERE scope = $1 AND revision = ANY($2::int4[]) ORDER BY wave, "nodeId"`,
    [scope, rollouts.map(({ revision }) => revision)],
  );
  return rollouts.map(({ createdAt, lookedAt, ...rollout }) => ({
    ...rollout,
    createdMs: createdAt.getTime(),
    lookedMs: lookedAt.getTime(),
    nodes: rows
      .filter(({ revision }) => revision === rollout.revision)
      .map(({ revision: _, since, ...node }) => ({ ...node, sinceMs: since.getTime() })),
  }));
}

/** Saves a rollout's state, writing only changed nodes. */
export async function saveRollout(
  sql: Sql,
  before: StoredRollout,
  { plan, state, reason, wave, heldMs, lookedMs, nodes }: Rollout,
): Promise<void> {
  const { scope, revision } = before;
  await sql.query(
    `UPDATE "PackRollout" SET plan = $3::jsonb, state = $4, reason = $5, wave = $6, "heldMs" = $7,
       "lookedAt" = $8 WHERE scope = $1 AND revision = $2`,
    [
      ...[scope, revision, JSON.stringify(plan), state],
      ...[reason, wave, Math.round(heldMs), new Date(lookedMs)],
    ],
  );
  const known = new Map(before.nodes.map((node) => [node.nodeId, JSON.stringify(node)]));
  const changed = nodes.filter((node) => known.get(node.nodeId) !== JSON.stringify(node));
  if (changed.length === 0) return;
  await sql.query(
    `INSERT INTO "PackRolloutNode" (scope, revision, "nodeId", wave, state, since, reason, known,
       "isSent", probes, "newFailures", "editedChecks")
     SELECT $1, $2, one."nodeId", one.wave, one.state, to_timestamp(one."sinceMs" / 1000.0),
       one.reason, one.known, one."isSent" IS TRUE, COALESCE(one.probes, '[]'),
       COALESCE(one."newFailures", '[]'), COALESCE(one."editedChecks", '[]')
     FROM jsonb_to_recordset($3::jsonb)
       AS one("nodeId" text, wave int4, state text, "sinceMs" float8, reason text, known jsonb,
         "isSent" bool, probes jsonb, "newFailures" jsonb, "editedChecks" jsonb)
     ON CONFLICT (scope, revision, "nodeId") DO UPDATE SET state = excluded.state,
       since = excluded.since, reason = excluded.reason, known = excluded.known,
       "isSent" = excluded."isSent", probes = excluded.probes, "newFailures" = excluded."newFailures",
       "editedChecks" = excluded."editedChecks",
       pinned = CASE WHEN excluded.state <> 'queued' THEN "PackRolloutNode".pinned END`,
    [scope, revision, JSON.stringify(changed)],
  );
}

interface Rebase {
  readonly base: number;
  readonly revision: number;
  /** Whether updated nodes with an older agent keep their revision until the rollout ends. */
  readonly pinsNodes: boolean;
}

/** Continues an open rollout between two newer revisions. */
export async function rebaseRollout(
  sql: Sql,
  { scope, revision: former }: StoredRollout,
  { base, revision, pinsNodes }: Rebase,
): Promise<void> {
  if (pinsNodes) {
    await sql.query(
      `UPDATE "PackRolloutNode" SET pinned = COALESCE(pinned, revision)
       WHERE scope = $1 AND revision = $2 AND state IN ('handed', 'taken') AND "nodeId" IN
         (SELECT id FROM "Node" WHERE (capabilities ? $3) IS NOT TRUE)`,
      [scope, former, 'renumbered-rollouts' satisfies Capability],
    );
  }
  await sql.query(
    `UPDATE "PackRollout" SET superseded = superseded || revision, revision = $3, base = $4
     WHERE scope = $1 AND revision = $2`,
    [scope, former, revision, base],
  );
}

/** The rollouts that were rolled back since a time. */
export async function findRollbacks(sql: Sql, sinceMs: number): Promise<readonly StoredRollout[]> {
  const { rows } = await sql.query<Row>(
    `SELECT ${COLUMNS} FROM "PackRollout"
     WHERE state = 'undone' AND "lookedAt" > $1 ORDER BY scope, revision`,
    [new Date(sinceMs)],
  );
  return (await Promise.all(rows.map((row) => withNodes(sql, row.scope, [row])))).flat();
}

/** @returns false if another server has recorded it first */
export async function saveRollbackConfirmed(
  sql: Sql,
  { scope, revision, nodeId }: { scope: string; revision: number; nodeId: string },
): Promise<boolean> {
  const { rows } = await sql.query(
    `UPDATE "PackRolloutNode" SET "isRolledBack" = true
     WHERE scope = $1 AND revision = $2 AND "nodeId" = $3 AND NOT "isRolledBack" RETURNING 1`,
    [scope, revision, nodeId],
  );
  return rows.length > 0;
}

export interface DeployTarget {
  /** 0 for none. */
  readonly revision: number;
  /** Whether no node is still waiting for its wave. */
  readonly isForAll: boolean;
}

/**
 * A node's target revision. During a rollout, it is the previous one until the node's wave starts.
 */
export async function revisionFor(sql: Sql, scope: string, nodeId: string): Promise<DeployTarget> {
  const { rows } = await sql.query<DeployTarget>(deployTargetSql('$2'), [scope, nodeId]);
  return rows[0] ?? { revision: 0, isForAll: false };
}

/** Selects the `DeployTarget` of the scope `$1`. @param nodeId an SQL expression */
export function deployTargetSql(nodeId: string): string {
  return `SELECT CASE WHEN rollout.scope IS NULL THEN newest.number WHEN turn.is_new THEN COALESCE(node.pinned, rollout.revision) ELSE rollout.base END AS revision, NOT turn.is_new AS "isForAll"
     FROM (SELECT COALESCE(max(number), 0)::int4 AS number FROM "PackRevision" WHERE scope = $1) newest
     LEFT JOIN "PackRollout" rollout ON rollout.scope = $1 AND rollout.${OPEN}
     LEFT JOIN "PackRolloutNode" node ON node.scope = rollout.scope
       AND node.revision = rollout.revision AND node."nodeId" = ${nodeId}
     CROSS JOIN LATERAL
       (SELECT COALESCE(node.state IN ('handed', 'taken', 'failed'), false) AS is_new) turn`;
}

/** Earlier rolled-back revisions, newest first, up to the protocol's limit. */
export async function rolledBackBefore(
  sql: Sql,
  scope: string,
  revision: number,
): Promise<number[]> {
  const { rows } = await sql.query<{ revision: number }>(
    `SELECT number AS revision FROM "PackRollout", unnest(superseded || revision) AS number
     WHERE scope = $1 AND revision < $2 AND state = 'undone'
     ORDER BY number DESC LIMIT ${UNDONE_MAX}`,
    [scope, revision],
  );
  return rows.map((row) => row.revision);
}

/** Whether a revision was deployed to all nodes, at once or by a completed rollout. */
export async function wasFullyDeployed(
  sql: Sql,
  scope: string,
  revision: number,
): Promise<boolean> {
  const OR = [{ revision }, { superseded: { has: revision } }];
  const where = { scope, state: { not: 'done' }, OR };
  return (await sql.prisma.packRollout.count({ where })) === 0;
}

/** Serialises policy changes, so that each sees the previous policy. */
export async function lockPolicy(sql: Sql): Promise<void> {
  await sql.query('LOCK TABLE "PackPolicy" IN EXCLUSIVE MODE');
}

export async function readPolicy(sql: Sql): Promise<RolloutPolicy> {
  return rolloutPolicy.parse((await sql.prisma.packPolicy.findFirst())?.policy ?? {});
}

export async function savePolicy(sql: Sql, policy: RolloutPolicy): Promise<void> {
  const row = { id: 'packs', policy: toJson(policy) };
  await sql.prisma.packPolicy.upsert({ where: { id: row.id }, create: row, update: row });
}
