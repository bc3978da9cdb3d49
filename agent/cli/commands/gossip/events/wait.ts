import { z } from 'zod';
import { formatDuration } from '@/common/base/duration';
import { defineCommand } from '../../../define-command';
import { namesOf } from '../../../format/member-text';
import { timestampText } from '../../../format/timestamp-text';
import { jsonOption } from '../../../json-option';
import { negativeResult } from '../../../negative-result';
import { timeoutOption } from '../../../timeout-option';
import { waitUntil } from '../../../wait-until';

export default defineCommand({
  path: 'gossip events wait',
  summary: 'Wait for a new or recent event. Exits 2 on timeout.',
  options: {
    timeout: timeoutOption(30_000),
    new: z.boolean().default(false).describe('Ignore earlier events.'),
    json: jsonOption,
  },
  arguments: { type: z.string().describe('Event type, such as deploy.') },
  async run({ options, arguments: { type }, agent, out }) {
    const client = await agent();
    return negativeResult(out, async () => {
      const before = new Set(options.new ? (await client.clusterEvents()).map(({ id }) => id) : []);
      const found = await waitUntil({
        out,
        timeoutMs: options.timeout,
        ask: async () =>
          (await client.clusterEvents()).find((each) => each.type === type && !before.has(each.id)),
        isDone: (event) => event !== undefined,
        describe: () => `waiting for the event ${type}`,
      });
      if (found === undefined) {
        const waited = formatDuration(options.timeout);
        out.error(`Timed out after ${waited} waiting for event ${type}.`);
        return 2;
      }
      if (options.json) out.json(found);
      else {
        const nameOf = namesOf(await client.members());
        const payload = found.payload === '' ? '' : `: ${found.payload}`;
        out.line(
          `${type} from ${nameOf(found.from)} at ${timestampText(found.atMs)} UTC${payload}`,
        );
      }
      return 0;
    });
  },
});
