import { HOUR_MS } from '@/common/base/duration';
import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import {
  legacyRolledBackText,
  type RolloutNodeRow,
  type RolloutUndoing,
  type RolloutView,
  rolledBackText,
} from '@/common/packs/rollout';
import type { RolloutNode } from '@/common/packs/rollout-progress';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';
import { findPendingRollbacks, type PendingRollback } from './pending-rollback-queries';
import { listRollouts, type StoredRollout } from './rollout-store';

/** Rollouts with node names for display, newest first. */
export async function viewRollouts(
  sql: Sql,
  scope: string,
  limit: number,
  nowMs: number,
): Promise<readonly RolloutView[]> {
  const rollouts = await listRollouts(sql, scope, limit);
  if (rollouts.length === 0) return [];
  const ids = rollouts.flatMap(({ nodes }) => nodes.map(({ nodeId }) => nodeId));
  const { rows } = await sql.query<{ id: string; name: string }>(
    'SELECT id, name FROM "Node" WHERE id = ANY($1::text[])',
    [ids],
  );
  const names = new Map(rows.map(({ id, name }) => [id, name]));
  const reasons = await reasonsOf(sql, scope);
  const running = await findRunningRevisions(sql, scope);
  const pending = await findPendingRollbacks(sql, nowMs);
  const undoings = await Promise.all(rollouts.map((rollout) => revertedChangesOf(sql, rollout)));
  return rollouts.map((stored, at) => {
    const {
      authorId: _,
      tokenId: _tokenId,
      needsApproval: _needsApproval,
      superseded: _superseded,
      lookedMs,
      ...rollout
    } = stored;
    const nodes = stored.nodes.map((node): RolloutNodeRow => {
      const { nodeId, wave, sinceMs, state, reason, newFailures = [] } = node;
      // A node may apply the revision after the rollout has ended.
      const isLate = stored.state === 'done' && hasApplied(stored, running.get(nodeId) ?? 0);
      return {
        ...{ nodeId, wave, sinceMs, name: names.get(nodeId) ?? nodeId },
        ...(isLate ? { state: 'taken', reason: '' } : { state, reason }),
        newFailures: newFailures.map(({ text }) => text),
        ...rollbackOf(stored, node, pending),
      };
    });
    return {
      ...rollout,
      nodes,
      fleet: running.size,
      applied: [...running.values()].filter((revision) => hasApplied(stored, revision)).length,
      unconfirmedRollbacks: nodes.filter(({ rollback }) => rollback === 'unconfirmed').length,
      changedMs: lookedMs,
      firstRevision: stored.superseded[0] ?? stored.revision,
      why: reasons.get(rollout.revision) ?? '',
      undoings: undoings[at] ?? [],
    };
  });
}

function hasApplied({ state, revision, superseded }: StoredRollout, running: number): boolean {
  return [...superseded, revision].includes(running) || (state === 'done' && running > revision);
}

function rollbackOf(
  { scope, revision, state }: StoredRollout,
  { nodeId, isSent }: RolloutNode,
  pending: readonly PendingRollback[],
): Pick<RolloutNodeRow, 'rollback' | 'rollbackReason'> {
  if (state !== 'undone' || !isSent) return { rollback: null, rollbackReason: '' };
  const reason = pending.find(
    (one) => one.nodeId === nodeId && one.revision === revision && one.scope === scope,
  )?.reason;
  return { rollback: reason ? 'unconfirmed' : 'confirmed', rollbackReason: reason ?? '' };
}

/** By node of the scope, the revision that it last reported. */
async function findRunningRevisions(sql: Sql, scope: string): Promise<ReadonlyMap<string, number>> {
  const { rows } = await sql.query<{ id: string; revision: number }>(
    `SELECT id, COALESCE(packs.revision, 0) AS revision
     FROM "Node" LEFT JOIN "NodePacks" packs ON packs."nodeId" = id AND packs.scope = $1
     WHERE admission = 'active' AND ${HAS_AGENT} AND ($1 = $2 OR $1 = $3 || ${ZONE_OF_NODE})`,
    [scope, GLOBAL_SCOPE, scopeOfZone('')],
  );
  return new Map(rows.map(({ id, revision }) => [id, revision]));
}

const UNDOINGS_MAX = 200;

/** Changes that nodes reverted with the rollout, incomplete ones first. */
export async function revertedChangesOf(
  sql: Sql,
  { scope, revision, superseded, state, createdMs }: StoredRollout,
): Promise<readonly RolloutUndoing[]> {
  if (state !== 'undone') return [];
  const prefixes = [...superseded, revision].flatMap((number) => [
    rolledBackText(scope, number),
    legacyRolledBackText(scope, number),
  ]);
  const { rows } = await sql.query<RolloutUndoing>(
    `SELECT event."nodeId", node.name, event.rules || ': ' || event.rule AS rule,
       substr(event.text, length(prefix) + 1) AS text, event."to" = 'error' AS "isLeft"
     FROM "RuleEvent" event JOIN "Node" node ON node.id = event."nodeId"
       JOIN unnest($1::text[]) AS prefix ON starts_with(event.text, prefix)
     WHERE event.at > $2
     ORDER BY 5 DESC, event.at, event.id LIMIT ${UNDOINGS_MAX}`,
    // Clocks of nodes may be behind.
    [prefixes, new Date(createdMs - HOUR_MS)],
  );
  return rows;
}

/** The reasons of a scope's newest rollouts, by revision. */
export async function reasonsOf(sql: Sql, scope: string): Promise<ReadonlyMap<number, string>> {
  const { rows } = await sql.query<{ number: number; reason: string }>(
    `SELECT rollout.revision AS number, revision.reason FROM "PackRevision" revision
     JOIN "PackRollout" rollout ON rollout.scope = revision.scope
       AND COALESCE(superseded[1], rollout.revision) = number
     WHERE revision.scope = $1 ORDER BY number DESC LIMIT 50`,
    [scope],
  );
  return new Map(rows.map(({ number, reason }) => [number, reason]));
}

export async function countFleet(
  sql: Sql,
  scope: string,
  except: readonly string[],
): Promise<number> {
  const { rows } = await sql.query<{ nodes: number }>(
    `SELECT count(*)::int4 AS nodes FROM "Node"
     WHERE admission = 'active' AND ${HAS_AGENT} AND ($1 = $2 OR $1 = $3 || ${ZONE_OF_NODE})
       AND id <> ALL($4::text[])`,
    [scope, GLOBAL_SCOPE, scopeOfZone(''), except],
  );
  return rows[0]?.nodes ?? 0;
}
