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
    const { card } = member;
    const here = card.id === options.selfId ? ' (here)' : '';
    const title = `${options.out.paint('bold', card.name)}${here}  ${memberStateText(member.state, options.out)}`;
    const accusations = member.state === 'left' ? [] : member.accusations;
    const facts = [
      ...rowsOf(member, options),
      ...accusations.map((each) => ['suspected', suspicionText(each, nameOf)] as const),
    ];
    const lines = facts.map(
      ([name, text]) => `  ${options.out.paint('dim', name.padEnd(11))} ${text}`,
    );
    return [...(index === 0 ? [] : ['']), title, ...lines];
  });
}

function rowsOf(
  { card, sinceMs, heardMs, roundTripMs }: MemberView,
  { nowMs, selfId }: MemberTableOptions,
): (readonly [string, string])[] {
  const checks = Object.entries(card.checks).filter(([, count]) => count > 0);
  const lastSeen = heardMs === null ? 'not by this agent' : formatAgo(heardMs, nowMs);
  const lasted = formatDuration(Math.max(0, nowMs - sinceMs));
  const more = card.groupsLeftOut === 0 ? '' : ` and ${card.groupsLeftOut} more`;
  const rows: readonly (readonly [string, string])[] = [
    ['id', card.id],
    ['host', card.hostname],
    ['zone', card.zone],
    ['addresses', card.addresses.join(', ')],
    ['since', `${timestampText(sinceMs)} UTC, for ${lasted}`],
    ['last seen', card.id === selfId ? '' : lastSeen],
    ['round trip', roundTripText(roundTripMs)],
    ['relay', relayText(card)],
    ['groups', `${card.groups.join(', ')}${more}`],
    ['roles', card.roles.join(', ')],
    ['checks', checks.map(([state, count]) => `${count} ${state}`).join(', ')],
    ['agent', `${card.agentVersion}, gossip protocol ${[...new Set(card.protocol)].join(' to ')}`],
    ['incarnation', `${card.incarnation}, started ${timestampText(card.bootEpochMs)} UTC`],
  ];
  return rows.filter(([, text]) => text !== '');
}

function relayText({ isRelay, canRelay }: MemberView['card']): string {
  if (isRelay) return 'yes';
  return canRelay ? 'eligible' : 'never';
}
