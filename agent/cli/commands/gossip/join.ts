import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { joinText } from '../../format/join-text';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';

export default defineCommand({
  path: 'gossip join',
  summary:
    'Join the gossip cluster of another agent. Exits 2 on failure. To enrol with a server, use "agent join".',
  options: { json: jsonOption },
  arguments: {
    seed: z
      .string()
      // A join string must not reach the resolver or the log as a host name.
      .refine((seed) => !/^ops1\..*@/.test(seed), 'expected an address')
      .describe('Address or host name with an optional port, such as 192.0.2.7:6768.'),
  },
  async run({ options, arguments: { seed }, agent, out }) {
    const client = await agent();
    return negativeResult(out, async () => {
      const answer = await client.joinMembers(seed);
      if (options.json) out.json(answer);
      else out.line(joinText(seed, answer, out));
      return answer.joined ? 0 : 2;
    });
  },
});
