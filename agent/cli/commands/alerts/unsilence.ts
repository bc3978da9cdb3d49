import { z } from 'zod';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'alerts unsilence',
  summary: 'Expire a silence, or all created by this node.',
  options: {},
  arguments: { id: z.string().optional().describe('See "opsbro alerts silences".') },
  async run({ arguments: { id }, out, ...tools }) {
    const ended = await openAlertClient(tools).unsilence(id);
    out.line(ended === 1 ? 'Expired 1 silence.' : `Expired ${ended} silences.`);
    return ended === 0 ? 2 : 0;
  },
});
