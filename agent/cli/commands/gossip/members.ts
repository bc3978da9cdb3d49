import { z } from 'zod';
import type { ClusterStatus } from '@/agent/cluster/cluster-api';
import { DEPRECATED_MEMBER_FIELDS, withStandardNames } from '@/common/base/standard-names';
import { MEMBER_STATES, type MemberState, type MemberView } from '@/common/fleet/member';
import { systemClock } from '@/common/node/system-clock';
import { defineCommand } from '../../define-command';
import { memberDetails } from '../../format/member-details';
import { memberTable } from '../../format/member-table';
import { byZoneAndUrgency, memberCountsText } from '../../format/member-text';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';
import type { Output } from '../../output';

export default defineCommand({
  path: 'gossip members',
  summary: 'List cluster members and their status.',
  options: {
    detail: z.boolean().default(false).describe('Show all details.'),
    state: z
      .enum(MEMBER_STATES)
      .optional()
      .describe(`Filter by state: ${MEMBER_STATES.join(', ')}.`),
    group: z.string().optional().describe('Filter by group.'),
    zone: z.string().optional().describe('Filter by zone.'),
    json: jsonOption,
  },
  arguments: {},
  async run({ options, agent, out }) {
    const client = await agent();
    return negativeResult(out, async () => {
      const [known, status] = await Promise.all([client.members(), client.cluster()]);
      const members = known.filter((member) => isWanted(member, options)).sort(byZoneAndUrgency);
      if (options.json) {
        out.json(withStandardNames(members, DEPRECATED_MEMBER_FIELDS));
        return 0;
      }
      const shown = { out, nowMs: systemClock.wallMs(), selfId: status.id };
      if (members.length === 0) out.line('No matching members.');
      else if (options.detail)
        for (const line of memberDetails(members, known, shown)) out.line(line);
      else await out.table(memberTable(members, known, shown));
      out.line(summaryText(status, known, known.length - members.length, out));
      return 0;
    });
  },
});

/** Below the list, after an empty line: `▲ 1 dead  ● 24 alive  zone paris` */
function summaryText(
  status: ClusterStatus,
  known: readonly MemberView[],
  hidden: number,
  out: Output,
): string {
  const filtered = hidden === 0 ? '' : `${hidden} not shown; `;
  const zone = `zone ${status.zone}${status.isSealed ? '' : ', unencrypted'}`;
  return `\n${filtered}${memberCountsText(countsOf(known), out)}  ${out.paint('dim', zone)}`;
}

/** Counts the displayed list, because the agent's own counts may be slightly newer. */
function countsOf(members: readonly MemberView[]): Record<MemberState, number> {
  const counts = { alive: 0, suspect: 0, dead: 0, left: 0 };
  for (const { state } of members) counts[state] += 1;
  return counts;
}

interface Wanted {
  readonly state?: MemberView['state'] | undefined;
  readonly group?: string | undefined;
  readonly zone?: string | undefined;
}

function isWanted({ metadata, state }: MemberView, wanted: Wanted): boolean {
  if (wanted.state !== undefined && state !== wanted.state) return false;
  if (wanted.zone !== undefined && metadata.zone !== wanted.zone) return false;
  return wanted.group === undefined || metadata.groups.includes(wanted.group);
}
