import { z } from 'zod';
import { duration } from '@/agent/config/setting-schemas';
import { formatDuration } from '@/common/base/duration';
import { defineCommand } from '../../define-command';
import { membershipText } from '../../format/detector-text';
import { waitUntil } from '../../wait-until';

export default defineCommand({
  path: 'detectors wait-group',
  summary: 'Wait until this host is in a group. Exits 1 on timeout.',
  options: {
    timeout: duration({ minMs: 0, maxMs: 86_400_000 })
      .default(30_000)
      .describe('Timeout. Default: 30s.'),
  },
  arguments: { group: z.string().describe('A group, such as linux.') },
  async run({ options, arguments: { group }, agent, out }) {
    const client = await agent();
    const memberships = await waitUntil({
      out,
      timeoutMs: options.timeout,
      ask: () => client.memberships(),
      isDone: (all) => all.some((membership) => membership.group === group),
      describe: () => `waiting for the group ${group}`,
    });
    const reasons = memberships.filter((membership) => membership.group === group);
    if (reasons.length > 0) {
      out.line(`${group}: ${reasons.map(membershipText).join('; ')}`);
      return 0;
    }
    const names = [...new Set(memberships.map((membership) => membership.group))].sort();
    const others = names.length === 0 ? 'in no group' : `in ${names.join(', ')}`;
    out.error(`not in ${group} after ${formatDuration(options.timeout)}: ${others}`);
    return 1;
  },
});
