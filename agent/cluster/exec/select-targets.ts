import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { ExecTarget } from '@/common/fleet/exec';
import type { MemberView } from '@/common/fleet/member';

/**
 * The zone's members that match a group expression, by name. `node::NAME` and `role::ROLE` count as
 * groups. Dead members are included, so that a run reports them instead of omitting them.
 * @throws {AppError} INVALID for an invalid expression
 */
export function selectTargets(
  members: readonly MemberView[],
  zone: string,
  expression: string,
): ExecTarget[] {
  const matches = compileGroupSet(readGroupSet(expression));
  return members
    .filter(({ metadata, state }) => metadata.zone === zone && state !== 'left')
    .filter(({ metadata: { id, name, groups, roles } }) =>
      matches(
        new Set([
          ...groups,
          `node::${id}`,
          `node::${name}`,
          ...roles.map((role) => `role::${role}`),
        ]),
      ),
    )
    .map(({ metadata: { id, name } }) => ({ id, name }))
    .sort((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }));
}
