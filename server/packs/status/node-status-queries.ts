import { STALE_AFTER_MS } from '@/common/fleet/node';
import {
  convergenceOf,
  type NodeConvergence,
  type OutstandingReport,
  withDependenciesAwaited,
} from '@/common/packs/node-convergence';
import { GLOBAL_SCOPE, type PackNodeRow, scopeOfZone } from '@/common/packs/pack-revision';
import type { ScopeApplied } from '@/common/protocol/pack-deployments';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT, isLiveSql } from '@/server/fleet/nodes/status-sql';
import { deployTargetSql } from '../rollouts/rollout-store';
import { findWithheldSecrets } from '../secrets/secret-assignment';
import { findLoadErrors } from './load-error-queries';
import { problemText, unsupportedText } from './problem-text';
import { findUnsupportedSettings } from './unsupported-setting-queries';

const NODES_MAX = 1_000;
const STATUS_ORDER: readonly PackNodeRow['status'][] = [
  'rejected',
  'partial',
  'pending',
  'applied',
];
const CONVERGENCE_ORDER: readonly NodeConvergence['state'][] = [
  'blocked',
  'waiting',
  'unknown',
  'converged',
];

interface StoredNode extends Omit<PackNodeRow, 'atMs' | 'status' | 'problem' | 'convergence'> {
  readonly isBehind: boolean;
  readonly isForAll: boolean;
  readonly outstanding: OutstandingReport | null;
}

/** A scope's nodes: those with problems first, then the most outdated. */
export async function listNodes(
  sql: Sql,
  scope: string,
  nowMs: number,
): Promise<readonly PackNodeRow[]> {
  const { rows } = await sql.query<StoredNode & { at: Date | null }>(
    `SELECT "Node".id AS "nodeId", name, COALESCE(packs.revision, 0) AS revision,
       COALESCE(refused, 0) AS refused, COALESCE(reason, '') AS reason, at, outstanding,
       target.revision < (SELECT COALESCE(max(number), 0) FROM "PackRevision" WHERE scope = $1)
         AS "isBehind", target."isForAll",
       target.revision AS desired, (${isLiveSql({ staleBefore: '$4' })}) IS TRUE AS "isLive"
     FROM "Node" LEFT JOIN "NodePacks" packs ON packs."nodeId" = "Node".id AND packs.scope = $1
       CROSS JOIN LATERAL (${deployTargetSql('"Node".id')}) target
     WHERE admission = 'active' AND ${HAS_AGENT} AND ($1 = $2 OR $1 = $3 || ${ZONE_OF_NODE})
     ORDER BY COALESCE(packs.revision, 0), name COLLATE "C", "Node".id`,
    [scope, GLOBAL_SCOPE, scopeOfZone(''), new Date(nowMs - STALE_AFTER_MS)],
  );
  // Read second, so that a revision that is applied in between cannot appear fully supported.
  const unsupported = await findUnsupportedSettings(sql, scope);
  const shortfalls = new Map<string, string[]>();
  for (const { node, problem } of await findWithheldSecrets(sql))
    shortfalls.set(node.id, [...(shortfalls.get(node.id) ?? []), problem]);
  for (const { nodeId, text } of await findLoadErrors(sql, scope))
    shortfalls.set(nodeId, [...(shortfalls.get(nodeId) ?? []), text]);
  const nodes = rows
    .map(({ at, ...node }) => ({
      ...node,
      atMs: at?.getTime() ?? null,
      status: statusOf(node, unsupported.has(node.nodeId) || shortfalls.has(node.nodeId)),
      problem: [
        problemText({ ...node, scope }, unsupported.get(node.nodeId)),
        ...(shortfalls.get(node.nodeId) ?? []),
      ]
        .join(' ')
        .trim(),
    }))
    .map(({ isBehind, isForAll, outstanding, ...node }) => {
      const place = { awaitsWave: isBehind && isForAll, isPinned: isBehind && !isForAll };
      return { ...node, convergence: convergenceOf({ ...node, ...place, outstanding }) };
    });
  return withDependenciesAwaited(nodes)
    .toSorted(
      (a, b) =>
        STATUS_ORDER.indexOf(a.status) - STATUS_ORDER.indexOf(b.status) ||
        CONVERGENCE_ORDER.indexOf(a.convergence.state) -
          CONVERGENCE_ORDER.indexOf(b.convergence.state),
    )
    .slice(0, NODES_MAX);
}

function statusOf(
  { revision, refused, reason, desired }: StoredNode,
  isPartial: boolean,
): PackNodeRow['status'] {
  if (refused > 0 && refused >= desired) return 'rejected';
  if (revision !== desired || reason !== '') return 'pending';
  return isPartial ? 'partial' : 'applied';
}

export interface DeploymentProblem {
  readonly nodeId: string;
  readonly text: string;
  /** From when it alerts; null for unsupported settings and withheld secrets, which alert at once. */
  readonly alertMs: number | null;
}

/** The problems of active nodes in all scopes. */
export async function findDeploymentProblems(sql: Sql): Promise<DeploymentProblem[]> {
  const { rows } = await sql.query<ScopeApplied & { nodeId: string; alertAt: Date }>(
    `SELECT "nodeId", scope, revision, refused, reason, COALESCE("alertAt", at) AS "alertAt"
     FROM "NodePacks" JOIN "Node" ON id = "nodeId"
     WHERE admission = 'active' AND (refused > 0 OR reason <> '') ORDER BY scope`,
  );
  const problems = rows.map(
    (row): DeploymentProblem => ({
      nodeId: row.nodeId,
      text: problemText(row),
      alertMs: row.alertAt.getTime(),
    }),
  );
  const scopes = await sql.query<{ scope: string }>(
    'SELECT DISTINCT scope FROM "NodePacks" WHERE revision > 0 ORDER BY scope',
  );
  for (const { scope } of scopes.rows) {
    for (const [nodeId, settings] of await findUnsupportedSettings(sql, scope))
      problems.push({ nodeId, text: unsupportedText(settings), alertMs: null });
    for (const { nodeId, text, isAlerted } of await findLoadErrors(sql, scope))
      if (!isAlerted) problems.push({ nodeId, text, alertMs: null });
  }
  for (const { node, problem } of await findWithheldSecrets(sql))
    problems.push({ nodeId: node.id, text: problem, alertMs: null });
  return problems;
}
