import { z } from 'zod';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'alerts note',
  summary: 'Add a note to an alert. Needs a token.',
  options: {},
  arguments: {
    number: z.string().describe('Alert number from "opsbro alerts list".'),
    text: z.array(z.string()).min(1, 'a note is required').describe('Comment.'),
  },
  async run({ arguments: { number, text }, out, ...tools }) {
    const input = { id: number, text: text.join(' ') };
    await openAlertClient(tools).server()('mutation', 'alerts.note', input);
    out.line(`Added a note to alert ${number}.`);
    return 0;
  },
});
