import { z } from 'zod';
import { formatDuration } from '@/common/base/duration';
import { defineCommand } from '../../define-command';
import { memberStateText } from '../../format/member-text';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';

export default defineCommand({
  path: 'gossip ping',
  summary: 'Probe a member now. Exits 2 if it is not alive.',
  options: { json: jsonOption },
  arguments: { node: z.string().describe('Node ID, name or host name.') },
  async run({ options, arguments: { node }, agent, out }) {
    const client = await agent();
    return negativeResult(out, async () => {
      const answer = await client.pingMember(node);
      const { name, state, answered, roundTripMs, reason } = answer;
      if (options.json) out.json(answer);
      else if (answered) {
        const took = roundTripMs === null ? '' : `, responded in ${formatDuration(roundTripMs)}`;
        out.line(`${name} is ${memberStateText(state, out)}${took}`);
      } else {
        out.line(`${name} is ${memberStateText(state, out)}: ${reason}`);
      }
      return (answered ?? state === 'alive') ? 0 : 2;
    });
  },
});
