import { formatAgo, formatDuration } from '@/common/base/duration';
import type { MemberView } from '@/common/fleet/member';
import type { MemberTableOptions } from './member-table';
import { memberStateText, namesOf, roundTripText, suspicionText } from './member-text';
import { timestampText } from './timestamp-text';

/**
 * One block of lines per member.
 * @param known all members, to name those that raised a suspicion
 */
export function memberDetails(
  members: readonly MemberView[],
  known: readonly MemberView[],
  options: MemberTableOptions,
): string[] {
  const nameOf = namesOf(known);
  return members.flatMap((member, index) => {
    const { metadata } = member;
    const here = metadata.id === options.selfId ? ' (here)' : '';
    const title = `${options.out.paint('bold', metadata.name)}${here}  ${memberStateText(member.state, options.out)}`;
    const suspicions = member.state === 'left' ? [] : member.accusations;
    const facts = [
      ...rowsOf(member, options),
      ...suspicions.map((each) => ['suspected', suspicionText(each, nameOf)] as const),
    ];
    const lines = facts.map(
      ([name, text]) => `  ${options.out.paint('dim', name.padEnd(11))} ${text}`,
    );
    return [...(index === 0 ? [] : ['']), title, ...lines];
  });
}

function rowsOf(
  { metadata, sinceMs, heardMs, roundTripMs }: MemberView,
  { nowMs, selfId }: MemberTableOptions,
): (readonly [string, string])[] {
  const checks = Object.entries(metadata.checks).filter(([, count]) => count > 0);
  const lastSeen = heardMs === null ? 'not by this agent' : formatAgo(heardMs, nowMs);
  const lasted = formatDuration(Math.max(0, nowMs - sinceMs));
  const more = metadata.groupsLeftOut === 0 ? '' : ` and ${metadata.groupsLeftOut} more`;
  const rows: readonly (readonly [string, string])[] = [
    ['id', metadata.id],
    ['host', metadata.hostname],
    ['zone', metadata.zone],
    ['addresses', metadata.addresses.join(', ')],
    ['since', `${timestampText(sinceMs)} UTC, for ${lasted}`],
    ['last seen', metadata.id === selfId ? '' : lastSeen],
    ['round trip', roundTripText(roundTripMs)],
    ['relay', relayText(metadata)],
    ['groups', `${metadata.groups.join(', ')}${more}`],
    ['roles', metadata.roles.join(', ')],
    ['checks', checks.map(([state, count]) => `${count} ${state}`).join(', ')],
    [
      'agent',
      `${metadata.agentVersion}, gossip protocol ${[...new Set(metadata.protocol)].join(' to ')}`,
    ],
    ['incarnation', `${metadata.incarnation}, started ${timestampText(metadata.bootEpochMs)} UTC`],
  ];
  return rows.filter(([, text]) => text !== '');
}

function relayText({ isRelay, canRelay }: MemberView['metadata']): string {
  if (isRelay) return 'yes';
  return canRelay ? 'eligible' : 'never';
}
