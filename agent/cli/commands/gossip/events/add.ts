import { z } from 'zod';
import { defineCommand } from '../../../define-command';
import { jsonOption } from '../../../json-option';
import { negativeResult } from '../../../negative-result';

export default defineCommand({
  path: 'gossip events add',
  summary: 'Broadcast an event to the zone.',
  options: {
    payload: z.string().default('').describe('Payload, up to 512 characters.'),
    json: jsonOption,
  },
  arguments: { type: z.string().describe('Event type, such as deploy.') },
  async run({ options, arguments: { type }, agent, out }) {
    const client = await agent();
    return negativeResult(out, async () => {
      const event = await client.broadcastEvent(type, options.payload);
      if (options.json) out.json(event);
      else out.line(`Broadcast event ${event.type} to the zone.`);
      return 0;
    });
  },
});
