import { z } from 'zod';
import { formatDuration } from '@/common/base/duration';
import { DEPRECATED_MEMBER_FIELDS, withStandardNames } from '@/common/base/standard-names';
import { MEMBER_STATES, type MemberView } from '@/common/fleet/member';
import { defineCommand } from '../../define-command';
import { byZoneAndUrgency, memberStateText } from '../../format/member-text';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';
import type { Output } from '../../output';
import { timeoutOption } from '../../timeout-option';
import { waitUntil } from '../../wait-until';

export default defineCommand({
  path: 'gossip wait-members',
  summary: 'Wait for members matching a name, group or state. Exits 2 on timeout.',
  options: {
    name: z.string().optional().describe('Filter by ID, name or host name.'),
    displayName: z.string().optional().describe('Filter by display name.'),
    group: z.string().optional().describe('Filter by group.'),
    zone: z.string().optional().describe('Filter by zone.'),
    state: z.enum(MEMBER_STATES).default('alive').describe('Member state. Default: alive.'),
    count: z.coerce
      .number('expected a whole number')
      .int('expected a whole number')
      .min(1, 'expected at least 1')
      .default(1)
      .describe('Minimum count. Default: 1.'),
    timeout: timeoutOption(30_000),
    json: jsonOption,
  },
  arguments: {},
  async run({ options, agent, out }) {
    const client = await agent();
    return negativeResult(out, async () => {
      const what = describe(options);
      const found = await waitUntil({
        out,
        timeoutMs: options.timeout,
        ask: async () => (await client.members()).filter((member) => isSelected(member, options)),
        isDone: (members) => members.length >= options.count,
        describe: (members) => `waiting for ${what}: ${members.length} so far`,
      });
      if (options.json) out.json(withStandardNames(found, DEPRECATED_MEMBER_FIELDS));
      if (found.length < options.count) {
        const waited = formatDuration(options.timeout);
        const there = found.length === 0 ? 'found none' : `found ${found.length}`;
        out.error(`Timed out after ${waited} waiting for ${what}: ${there}.`);
        return 2;
      }
      if (!options.json) out.line(foundText(found, out));
      return 0;
    });
  },
});

interface Selection {
  readonly name?: string | undefined;
  readonly displayName?: string | undefined;
  readonly group?: string | undefined;
  readonly zone?: string | undefined;
  readonly state: MemberView['state'];
  readonly count: number;
}

function isSelected({ metadata, state }: MemberView, selected: Selection): boolean {
  const { name, displayName, group, zone } = selected;
  if (state !== selected.state) return false;
  if (name !== undefined && ![metadata.id, metadata.name, metadata.hostname].includes(name))
    return false;
  if (displayName !== undefined && metadata.name !== displayName) return false;
  if (zone !== undefined && metadata.zone !== zone) return false;
  return group === undefined || metadata.groups.includes(group);
}

/** `3 alive members in group web` */
function describe({ name, displayName, group, zone, state, count }: Selection): string {
  const parts = [`${count} ${state} ${count === 1 ? 'member' : 'members'}`];
  const called = [name, displayName].filter((each) => each !== undefined);
  if (called.length > 0) parts.push(`named ${called.join(' and ')}`);
  if (group !== undefined) parts.push(`in group ${group}`);
  if (zone !== undefined) parts.push(`in zone ${zone}`);
  return parts.join(' ');
}

const NAMED_MAX = 10;

function foundText(members: readonly MemberView[], out: Output): string {
  const names = members
    .toSorted(byZoneAndUrgency)
    .slice(0, NAMED_MAX)
    .map(({ metadata }) => metadata.name);
  const rest = members.length - names.length;
  const [first] = members;
  const state = first === undefined ? '' : memberStateText(first.state, out);
  return `${state}: ${names.join(', ')}${rest === 0 ? '' : ` and ${rest} more`}`;
}
