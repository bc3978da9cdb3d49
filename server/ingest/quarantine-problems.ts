import type { Condition } from '@/common/alerting/alert';
import { checkOf, externalSubject } from '@/common/alerting/problem-sources';
import { findQuarantined } from '@/server/fleet/nodes/admission-store';
import { duplicateIdentitiesOf } from '@/server/fleet/nodes/duplicate-identities';
import { findNodes, placeOf } from '@/server/monitoring/watched-node-queries';
import type { ProblemSource } from '@/server/platform/problem-source';

/** One problem for each node whose reports are rejected because it has a clone. */
export const quarantineProblems: ProblemSource = {
  name: 'quarantine',
  async list({ sql, nowMs }) {
    const rows = new Map((await findQuarantined(sql)).map((row) => [row.id, row]));
    if (rows.size === 0) return [];
    return (await findNodes(sql, [...rows.keys()])).map((node): Condition => {
      const row = rows.get(node.id);
      const addresses = duplicateIdentitiesOf(row?.claimants).map(({ address }) => address);
      const places = [...new Set(addresses)].filter(Boolean).join(' and ') || 'unknown addresses';
      return {
        ...externalSubject(`quarantine-${node.id}`, checkOf('quarantine')),
        ...placeOf(node),
        severity: 'critical',
        sinceMs: row?.admissionAt?.getTime() ?? nowMs,
        title: 'quarantined, because a clone or an old image uses the same identity',
        text: `The identity was used from ${places}. Its reports are rejected until an admin selects the real host on the node's page. On a clone, stop the agent and run "opsbro agent rekey".`,
      };
    });
  },
  async recovery({ nodeId }, { sql }) {
    const [node] = await findNodes(sql, [nodeId ?? '']);
    return node?.admission === 'active' ? { text: 'the quarantine has ended' } : undefined;
  },
};
