import type { EnrolledGap } from '@/agent/uplink/enrolled-members';
import { formatPlural } from '@/common/base/format';
import { defineFunction, type ExpressionFunction } from '@/common/expression/define-function';
import { OperationError } from '@/common/expression/errors';
import { fromJson } from '@/common/expression/json';
import { Unknown } from '@/common/expression/values';
import {
  type EnrolledMember,
  FOLLOWED_GROUPS_MAX,
  followedGroup,
} from '@/common/protocol/enrolled-members';
import type { KnownNodes } from './cluster-values';

type MemberKind = Pick<EnrolledMember, 'zone' | 'isAssigned'>;

const ERRORS: Readonly<Record<Exclude<EnrolledGap, 'not-received'>, string>> = {
  'no-server': 'enrolled_members needs a server. Without one, use nodes.',
  'old-server': 'enrolled_members needs server version 0.5.0 or later.',
  'too-many-groups': `a node can list the members of ${FOLLOWED_GROUPS_MAX} groups. Use fewer, and restart the agent.`,
};

export function enrolledMembersFunction({ enrolled }: KnownNodes): ExpressionFunction {
  return defineFunction({
    name: 'enrolled_members',
    group: 'gossip',
    summary: 'The nodes that the server has enrolled in a group, whether they are up or down.',
    parameters: [
      { name: 'group', kind: 'text', help: 'Its name, such as app.' },
      {
        name: 'min',
        kind: 'integer',
        default: null,
        help: 'With fewer members, the file is kept. Default: 1 until the group has had a member.',
      },
      { name: 'zone', kind: 'text', default: '', help: 'Filter by zone.' },
      {
        name: 'assigned_only',
        kind: 'boolean',
        default: true,
        help: 'False adds the nodes that configure or detect the group themselves.',
      },
    ],
    returns: 'a list of members, each with id, name, zone, address and addresses',
    examples: [],
    needs: 'host',
    async ask({ group, min, zone, assigned_only }) {
      const list = await listOf(group, enrolled);
      if (list instanceof Unknown) return list;
      const isInZone = (member: MemberKind): boolean => zone === '' || member.zone === zone;
      const isWanted = (member: MemberKind): boolean =>
        isInZone(member) && (member.isAssigned || !assigned_only);
      const members = list.members.filter(isWanted);
      // The last member must lose its access too, but a wrong name must not lock everyone out.
      const least = min ?? (list.seen.some(isWanted) ? 0 : 1);
      if (members.length >= least) {
        return fromJson(
          members.map(({ isAssigned: _, ...member }) => ({
            ...member,
            address: member.addresses[0] ?? '',
          })),
        );
      }
      const hint =
        list.members.filter(isInZone).length > members.length
          ? ' Nodes that only configure or detect the group do not count: assign it to them on the server.'
          : '';
      throw new OperationError(
        `group ${group} has ${formatPlural(members.length, 'enrolled member')}, and the minimum is ${least}.${hint}`,
      );
    },
  });
}

async function listOf(
  group: string,
  enrolled: KnownNodes['enrolled'],
): Promise<{ members: readonly EnrolledMember[]; seen: readonly MemberKind[] } | Unknown> {
  if (!followedGroup.safeParse(group).success)
    throw new OperationError('enrolled_members needs the name of a group.');
  const list = (await enrolled?.get(group)) ?? 'no-server';
  if (list === 'not-received')
    return new Unknown(`the server has not sent the members of group ${group} yet`);
  if (typeof list === 'string') throw new OperationError(ERRORS[list]);
  if (list.members === null)
    throw new OperationError(`group ${group} has too many members to list. Split it.`);
  return { ...list, members: list.members };
}
