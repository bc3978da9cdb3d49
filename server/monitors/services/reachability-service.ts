import { AppError } from '@/common/base/errors';
import { targetText } from '@/common/fleet/service-members';
import type { MemberReachability, ProbePath } from '@/common/monitoring/reachability';
import type { Transactional } from '@/server/db/database';
import { findNodes } from '@/server/monitoring/watched-node-queries';
import type { Actor } from '@/server/platform/actor';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import { hasChanged } from './probe-path';
import { findReachability, forgetReachability } from './reachability-store';

export interface ReachabilityService {
  /** Members with a problem come first. */
  list(service: string): Promise<MemberReachability[]>;
  /** @throws {AppError} NOT_FOUND */
  forget(service: string, nodeId: string, by: Actor): Promise<void>;
}

export function createReachabilityService(deps: {
  readonly database: Transactional;
  readonly audit: Pick<AuditService, 'record'>;
  readonly bus: Bus;
}): ReachabilityService {
  const { database, audit, bus } = deps;
  return {
    async list(service) {
      const stored = await findReachability(database, service);
      const nodes = await findNodes(
        database,
        stored.map(({ nodeId }) => nodeId),
      );
      const names = new Map(nodes.map(({ id, name }) => [id, name]));
      const members = stored.map(({ nodeId, status: { problem, paths, isPaused } }) => ({
        nodeId,
        nodeName: names.get(nodeId) ?? nodeId,
        problem: problem
          ? { severity: problem.severity, sinceMs: problem.sinceMs, text: problem.text }
          : null,
        probes: paths.map((path) => ({
          from: path.nodeName,
          target: targetText(path),
          ...(isPaused ? NOT_SERVING : resultOf(path)),
        })),
      }));
      return members.sort(
        (one, other) =>
          Number(one.problem === null) - Number(other.problem === null) ||
          one.nodeName.localeCompare(other.nodeName),
      );
    },

    async forget(service, nodeId, by) {
      const members = await findReachability(database, service);
      const member = members.find((one) => one.nodeId === nodeId);
      if (member === undefined)
        throw new AppError('NOT_FOUND', `The service ${service} is not probed on node ${nodeId}.`);
      const [node] = await findNodes(database, [nodeId]);
      await database.transaction(async (sql) => {
        await forgetReachability(sql, member);
        await audit.record(sql, {
          by,
          action: 'service.forget',
          target: `node:${nodeId}`,
          targetName: node?.name ?? nodeId,
          before: { service: member.status.service, problem: member.status.problem?.title ?? null },
        });
      });
      bus.publish({ kind: 'alerts', what: 'outside', id: '' });
    },
  };
}

type PathResult = Pick<MemberReachability['probes'][number], 'state' | 'output'>;

const NOT_SERVING: PathResult = {
  state: 'unknown',
  output: 'not probed while the member does not serve',
};

function resultOf(path: ProbePath): PathResult {
  const { usual, last, unknownReason } = path;
  if (unknownReason !== undefined) return { state: 'unknown', output: unknownReason };
  if (last === undefined) return { state: 'learning', output: 'no result yet' };
  const { response, output, isSlow } = last;
  if (response === 'unsafe')
    return { state: 'unknown', output: `no longer probed, because it responded with ${output}` };
  if (hasChanged(path)) return { state: 'failing', output: isSlow ? `${output}, slowly` : output };
  if (response === 'none') return { state: 'unknown', output: `not reached: ${output}` };
  if (usual?.response !== response) return { state: 'learning', output };
  return response === 'ok' || response === 'redirect'
    ? { state: 'ok', output }
    : { state: 'unknown', output: `usually ${output}` };
}
