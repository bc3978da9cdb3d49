import type { AlertSubject, Condition } from '@/common/alerting/alert';
import { checkOf, externalSubject, nameInCheck } from '@/common/alerting/problem-sources';
import { digestOf } from '@/common/base/digest';
import { type CheckTraits, EXPLANATIONS_MAX } from '@/common/monitoring/check-traits';
import type { Sql } from '@/server/db/database';
import { findClientIds } from '@/server/monitoring/roles/service-client-store';
import { findNodes, placeOf } from '@/server/monitoring/watched-node-queries';
import type { ProblemSource } from '@/server/platform/problem-source';
import { findCheckTraits } from './probed-fleet-queries';
import {
  findAllReachability,
  findReachability,
  findUnreachable,
  type StoredReachability,
} from './reachability-store';

/** One problem for each member of a service that no longer responds as it did. */
export const reachabilityProblems: ProblemSource = {
  name: 'reachability',
  async list({ sql }) {
    const members = await withSubjects(sql, await findUnreachable(sql));
    if (members.length === 0) return [];
    const traits = await findCheckTraits(
      sql,
      members.map(({ nodeId }) => nodeId),
    );
    const clients = await findClientIds(
      sql,
      members.map(({ roleId }) => roleId),
    );
    return members.flatMap(({ nodeId, roleId, status, subject }): Condition[] => {
      if (status.problem === undefined) return [];
      const { severity, sinceMs, title, text, reasonCode } = status.problem;
      const own = traitsOf(
        status.checks,
        traits.filter((one) => one.nodeId === nodeId),
      );
      return [
        {
          ...subject,
          severity,
          sinceMs,
          title,
          text,
          traits: own,
          // Members share an alert only if they fail in the same way.
          causes: [`external:${subject.check}@${digestOf(title)}`],
          clientIds: clients.get(roleId) ?? [],
          ...(reasonCode && { reasonCode }),
        },
      ];
    });
  },
  async recovery({ nodeId, check }, { sql }) {
    const members = await findReachability(sql, nameInCheck('reachability', check));
    const { problem, recovery } = members.find((one) => one.nodeId === nodeId)?.status ?? {};
    return problem === undefined && recovery !== undefined
      ? { text: recovery.text, sinceMs: recovery.atMs }
      : undefined;
  },
  subjects: async (sql) =>
    (await withSubjects(sql, await findAllReachability(sql))).map(({ subject }) => subject),
};

type Subject = AlertSubject & Pick<Condition, 'isFlapping'>;

/** Routes and silences match a member as the check `reachability.<service>` of its node. */
async function withSubjects(
  sql: Sql,
  members: readonly StoredReachability[],
): Promise<(StoredReachability & { readonly subject: Subject })[]> {
  if (members.length === 0) return [];
  const found = await findNodes(sql, [...new Set(members.map(({ nodeId }) => nodeId))]);
  const nodes = new Map(found.map((node) => [node.id, node]));
  return members.flatMap((member) => {
    const node = nodes.get(member.nodeId);
    if (node?.admission !== 'active' && node?.admission !== 'quarantined') return [];
    const check = checkOf('reachability', member.status.service);
    const subject = externalSubject(`reachability-${node.id}-${member.roleId}`, check);
    return { ...member, subject: { ...subject, ...placeOf(node) } };
  });
}

/** The cause may be the member's checks, its units, or a check that declares so. */
function traitsOf(
  checks: readonly string[],
  ofNode: readonly { readonly check: string; readonly traits: CheckTraits }[],
): CheckTraits {
  const own = ofNode.filter(({ check }) => checks.includes(check));
  const units = [...new Set(own.flatMap(({ traits }) => traits.units ?? []))].slice(0, 32);
  const declared = ofNode.flatMap(({ check, traits }) =>
    (traits.explainsProbes ?? []).map((reason) => ({ check, reason })),
  );
  return {
    explainedBy: [...checks.map((check) => ({ check })), ...declared].slice(0, EXPLANATIONS_MAX),
    ...(units.length > 0 && { units }),
  };
}
