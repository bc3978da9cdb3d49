import type { Condition } from '@/common/alerting/alert';
import type { Sql } from '@/server/db/database';
import { findDeploymentProblems } from '@/server/packs/status/node-status-queries';
import { aboutNoNode } from './external-condition-queries';
import { findNodes, placeOf } from './node-condition-queries';

const CHECK = 'packs.deployment';

/**
 * One condition for each node that has not applied its packs, or has just recovered.
 * @param known the previous conditions, by key
 */
export async function findDeploymentConditions(
  sql: Sql,
  nowMs: number,
  known: ReadonlyMap<string, Condition> = new Map(),
): Promise<Condition[]> {
  const problems = (await findDeploymentProblems(sql)).filter(
    ({ nodeId, alertMs }) => (alertMs ?? 0) <= nowMs || known.has(keyOf(nodeId)),
  );
  const alerted = [...known.values()].filter(({ check }) => check === CHECK);
  const ids = [...problems, ...alerted].flatMap(({ nodeId }) => nodeId ?? []);
  if (ids.length === 0) return [];
  const nodes = (await findNodes(sql, ids)).filter(({ admission }) => admission === 'active');
  return nodes.map((node): Condition => {
    const subject = { ...aboutNoNode(keyOf(node.id), CHECK), ...placeOf(node) };
    const texts = problems.filter(({ nodeId }) => nodeId === node.id).map(({ text }) => text);
    if (texts.length === 0)
      return { ...subject, severity: 'ok', sinceMs: nowMs, text: 'the deployed packs are applied' };
    const sinceMs = known.get(subject.key)?.sinceMs ?? nowMs;
    return { ...subject, severity: 'warning', sinceMs, text: texts.join(' ') };
  });
}

function keyOf(nodeId: string): string {
  return `external:deployment-${nodeId}`;
}
