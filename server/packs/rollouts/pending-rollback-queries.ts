import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { Baseline } from '@/common/monitoring/health-signals';
import { modifiesHosts } from '@/common/packs/change-kind';
import { type OutstandingReport, stepText } from '@/common/packs/node-convergence';
import { type FileDifference, GLOBAL_SCOPE, scopeOfZone } from '@/common/packs/pack-revision';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';
import { isImminent, stepKey } from './convergence-signals';

/** A node that was sent a stopped revision, and whose confirmation is not recorded yet. */
export interface PendingRollback {
  readonly scope: string;
  readonly revision: number;
  /** Lower than `revision` if a change was deployed beside the rollout. */
  readonly firstRevision: number;
  readonly stoppedMs: number;
  readonly nodeId: string;
  readonly name: string;
  readonly isLive: boolean;
  /** False for a node that was revoked or has left the scope. */
  readonly isAwaited: boolean;
  /** Why the rollback is not confirmed; empty if the node has just confirmed it. */
  readonly reason: string;
}

interface Row extends Omit<PendingRollback, 'reason'> {
  readonly changed: readonly FileDifference[];
  readonly known: Baseline;
  readonly running: number;
  readonly refused: number;
  readonly outstanding: OutstandingReport | null;
  readonly hasReportedSince: boolean;
}

export async function findPendingRollbacks(sql: Sql, nowMs: number): Promise<PendingRollback[]> {
  const { rows } = await sql.query<Row>(
    `SELECT rollout.scope, rollout.revision, first.number AS "firstRevision", first.changed,
       (extract(epoch FROM rollout."lookedAt") * 1000)::float8 AS "stoppedMs", sent."nodeId", name,
       sent.known, COALESCE(packs.revision, 0) AS running, COALESCE(packs.refused, 0) AS refused,
       packs.outstanding, ("lastReportAt" >= packs.at) IS TRUE AS "hasReportedSince",
       (${isLiveSql({ staleBefore: '$1' })}) IS TRUE AS "isLive",
       admission = 'active' AND rollout.scope IN ($2, $3 || ${ZONE_OF_NODE}) AS "isAwaited"
     FROM "PackRollout" rollout
       JOIN "PackRolloutNode" sent ON (sent.scope, sent.revision) = (rollout.scope, rollout.revision)
       JOIN "PackRevision" first ON first.scope = rollout.scope
         AND first.number = COALESCE(superseded[1], rollout.revision)
       JOIN "Node" ON "Node".id = sent."nodeId"
       LEFT JOIN "NodePacks" packs ON (packs."nodeId", packs.scope) = (sent."nodeId", rollout.scope)
     WHERE rollout.state = 'undone' AND sent."isSent" AND NOT sent."isRolledBack"
     ORDER BY rollout.scope, rollout.revision, name COLLATE "C"`,
    [new Date(nowMs - STALE_AFTER_MS), GLOBAL_SCOPE, scopeOfZone('')],
  );
  return rows.map((row) => {
    const { scope, revision, firstRevision, stoppedMs, nodeId, name, isLive, isAwaited } = row;
    const missing = missingEvidence(row);
    const reason = missing !== '' && !isLive ? `the node is offline, and ${missing}` : missing;
    return { scope, revision, firstRevision, stoppedMs, nodeId, name, isLive, isAwaited, reason };
  });
}

/** An agent reports the restoring revision only after it has undone the stopped one. */
function missingEvidence({ revision, firstRevision, running, refused, ...row }: Row): string {
  if (running < firstRevision && refused === revision) return '';
  if (running <= revision) return 'it has not reported the restored revision';
  const packs = row.changed
    .filter(({ path }) => modifiesHosts(path))
    .flatMap(({ path }) => path.split('/', 1));
  // A revision without changed files has changed secrets, of any pack.
  const isChanged = (pack: string): boolean => row.changed.length === 0 || packs.includes(pack);
  // The rules that remain must change the host back by themselves.
  const step = row.outstanding?.steps.find(
    (one) => isChanged(one.pack) && (isImminent(one) || !(stepKey(one) in row.known)),
  );
  if (step !== undefined) return `a restored rule has not converged: ${stepText(step)}`;
  // What it could not undo arrives with its next report.
  return packs.length === 0 || row.hasReportedSince ? '' : 'it has not reported what it undid';
}
