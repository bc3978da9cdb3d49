import { z } from 'zod';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'alerts unack',
  summary: 'Unacknowledge an alert. Needs a token.',
  options: {},
  arguments: { number: z.string().describe('Alert number from "opsbro alerts list".') },
  async run({ arguments: { number }, out, ...tools }) {
    await openAlertClient(tools).server()('mutation', 'alerts.unacknowledge', { id: number });
    out.line(`Unacknowledged alert ${number}.`);
    return 0;
  },
});
