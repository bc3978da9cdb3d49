import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Explanation } from '@/common/expression/explain';
import { readExplanation } from '@/common/monitoring/reported-explanation';
import type { RolePage, RoleRow } from '@/common/monitoring/role-view';
import { parseResponse } from '@/server/platform/requests/parse-response';
import type { RequestNode } from '@/server/platform/requests/request-service';
import type { RoleStore } from './role-store';

export interface RoleServiceDeps {
  readonly roles: RoleStore;
  readonly clock: Clock;
  readonly ask: RequestNode;
}

/** Node roles and their health. */
export function createRoleService({ roles, clock, ask }: RoleServiceDeps) {
  return {
    list: (): Promise<RoleRow[]> => roles.list(clock.wallMs()),

    /** @throws {AppError} NOT_FOUND if no node has the role */
    async get(id: string, page: number): Promise<RolePage> {
      const nowMs = clock.wallMs();
      const [counts, definitions, members] = await Promise.all([
        roles.counts(id, nowMs),
        roles.definitions(id),
        roles.members(id, page, nowMs),
      ]);
      if (definitions.length === 0) {
        throw new AppError('NOT_FOUND', `No node has role ${id}.`);
      }
      return { id, ...counts, definitions, members };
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
