import type { Condition } from '@/common/alerting/alert';
import { checkOf, externalSubject } from '@/common/alerting/problem-sources';
import { firstSentence } from '@/common/base/text';
import type { Sql } from '@/server/db/database';
import { findNodes, placeOf, type WatchedNode } from '@/server/monitoring/watched-node-queries';
import type { ProblemSource } from '@/server/platform/problem-source';
import { findDeploymentProblems } from './node-status-queries';

/** One problem for each node that has not applied its packs. */
export const deploymentProblems: ProblemSource = {
  name: 'deployment',
  async list({ sql, nowMs, known }) {
    const problems = (await findDeploymentProblems(sql)).filter(
      ({ nodeId, alertMs }) => (alertMs ?? 0) <= nowMs || known.has(subjectOf(nodeId).key),
    );
    const ids = problems.map(({ nodeId }) => nodeId);
    return (await findActiveNodes(sql, ids)).map((node): Condition => {
      const subject = { ...subjectOf(node.id), ...placeOf(node) };
      const own = problems.filter(({ nodeId }) => nodeId === node.id);
      const text = own.map((one) => one.text).join(' ');
      const sinceMs = known.get(subject.key)?.sinceMs ?? nowMs;
      return { ...subject, severity: 'warning', sinceMs, title: firstSentence(text), text };
    });
  },
  recovery: async ({ nodeId }, { sql }) =>
    (await findActiveNodes(sql, [nodeId ?? ''])).length > 0
      ? { text: 'the deployed packs are applied' }
      : undefined,
};

function subjectOf(nodeId: string): ReturnType<typeof externalSubject> {
  return externalSubject(`deployment-${nodeId}`, checkOf('deployment'));
}

async function findActiveNodes(sql: Sql, ids: readonly string[]): Promise<readonly WatchedNode[]> {
  if (ids.length === 0) return [];
  return (await findNodes(sql, ids)).filter(({ admission }) => admission === 'active');
}
