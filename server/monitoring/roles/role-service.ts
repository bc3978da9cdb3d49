import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import { grouped } from '@/common/base/grouped';
import type { Explanation } from '@/common/expression/explain';
import { decideMembers, preferredTargets } from '@/common/fleet/service-members';
import { readExplanation } from '@/common/monitoring/reported-explanation';
import {
  ROLE_MEMBERS_PAGE,
  ROLES_MAX,
  type RolePage,
  type RoleRow,
  type ServingMember,
} from '@/common/monitoring/role-view';
import { SharedRead } from '@/server/db/shared-read';
import { parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { RoleStore } from './role-store';
import { byUrgency, type DecidedMember, memberView, serviceRow } from './service-views';

export interface RoleServiceDeps {
  readonly roles: RoleStore;
  readonly clock: Clock;
  readonly ask: RequestNode;
}

/** Node roles and their health. */
export function createRoleService({ roles, clock, ask }: RoleServiceDeps) {
  /** @throws {AppError} NOT_FOUND if no node has the service */
  async function find(idOrName: string): Promise<{ name: string; members: DecidedMember[] }> {
    const name = await roles.serviceName(idOrName);
    const members = decideMembers(await roles.candidates(clock.wallMs(), name));
    if (members.length === 0) throw new AppError('NOT_FOUND', `No node has role ${idOrName}.`);
    return { name, members };
  }

  const rows = new SharedRead<readonly RoleRow[]>({
    clock,
    restMsAfter: () => 0,
    async read() {
      const services = grouped(await roles.candidates(clock.wallMs()), ({ service }) => service);
      return [...services]
        .map(([name, candidates]) => serviceRow(name, decideMembers(candidates)))
        .sort(
          (one, other) =>
            Math.sign(other.failing) - Math.sign(one.failing) ||
            Math.sign(other.probeFailures ?? 0) - Math.sign(one.probeFailures ?? 0) ||
            (one.name < other.name ? -1 : 1),
        );
    },
  });

  return {
    /** @param maxAgeMs a result that was read this recently is reused */
    async list(withDetected: boolean, maxAgeMs: number): Promise<RoleRow[]> {
      const all = await rows.since(clock.nowMs() - maxAgeMs);
      return all.filter(({ isDetected }) => withDetected || !isDetected).slice(0, ROLES_MAX);
    },

    async byNode(): Promise<{ nodeId: string; services: string[] }[]> {
      const nodes = grouped(await roles.candidates(clock.wallMs()), ({ nodeId }) => nodeId);
      return [...nodes].map(([nodeId, own]) => ({
        nodeId,
        services: [...new Set(own.map(({ service }) => service))].sort(),
      }));
    },

    /** @throws {AppError} NOT_FOUND */
    async get(idOrName: string, page: number): Promise<RolePage> {
      const { name, members } = await find(idOrName);
      const ids = [...new Set(members.map(({ role }) => role.id))];
      const {
        pack: _pack,
        summary: _summary,
        failingSinceMs: _sinceMs,
        ...row
      } = serviceRow(name, members);
      const from = page * ROLE_MEMBERS_PAGE;
      return {
        ...row,
        ...(await roles.dependents(name, ids)),
        ...(await roles.clients(ids)),
        definitions: await roles.definitions(ids),
        members: members
          .sort(byUrgency)
          .slice(from, from + ROLE_MEMBERS_PAGE)
          .map(memberView),
      };
    },

    /** @throws {AppError} NOT_FOUND */
    async resolve(idOrName: string): Promise<ServingMember[]> {
      const { members } = await find(idOrName);
      return members
        .filter(({ excludedBy }) => excludedBy === null)
        .flatMap(({ nodeId, nodeName: name, zone, targets }) =>
          preferredTargets(targets).map((target) => ({ nodeId, name, zone, ...target })),
        );
    },

    /**
     * Evaluates a role's health on a node and explains the result.
     * @throws {AppError} if the node request fails
     */
    async explain(nodeId: string, role: string): Promise<Explanation> {
      return parseResponse(await ask(nodeId, { ask: 'explain-role', role }), readExplanation);
    },
  };
}
