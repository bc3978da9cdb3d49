import { HOUR_MS } from '@/common/base/duration';
import { GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import {
  legacyRolledBackText,
  type RolloutUndoing,
  type RolloutView,
  rolledBackText,
} from '@/common/packs/rollout';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';
import { listRollouts, type StoredRollout } from './rollout-store';

/** Rollouts with node names for display, newest first. */
export async function viewRollouts(
  sql: Sql,
  scope: string,
  limit: number,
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
  const fleet = await countFleet(sql, scope);
  const undoings = await Promise.all(rollouts.map((rollout) => revertedChangesOf(sql, rollout)));
  return rollouts.map(
    ({ authorId: _, superseded: _superseded, nodes, lookedMs, ...rollout }, at) => ({
      ...rollout,
      fleet,
      changedMs: lookedMs,
      why: reasons.get(rollout.revision) ?? '',
      undoings: undoings[at] ?? [],
      nodes: nodes.map(({ known: _known, pinned: _pinned, ...node }) => ({
        ...node,
        name: names.get(node.nodeId) ?? node.nodeId,
      })),
    }),
  );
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

async function reasonsOf(sql: Sql, scope: string): Promise<ReadonlyMap<number, string>> {
  const { rows } = await sql.query<{ number: number; reason: string }>(
    `SELECT number, revision.reason FROM "PackRevision" revision
     JOIN "PackRollout" rollout ON rollout.scope = revision.scope AND rollout.revision = number
     WHERE revision.scope = $1 ORDER BY number DESC LIMIT 50`,
    [scope],
  );
  return new Map(rows.map(({ number, reason }) => [number, reason]));
}

export async function countFleet(
  sql: Sql,
  scope: string,
  except: readonly string[] = [],
): Promise<number> {
  const { rows } = await sql.query<{ nodes: number }>(
    `SELECT count(*)::int4 AS nodes FROM "Node"
     WHERE admission = 'active' AND ${HAS_AGENT} AND ($1 = $2 OR $1 = $3 || ${ZONE_OF_NODE})
       AND id <> ALL($4::text[])`,
    [scope, GLOBAL_SCOPE, scopeOfZone(''), except],
  );
  return rows[0]?.nodes ?? 0;
}
