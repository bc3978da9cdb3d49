import { z } from 'zod';
import { formatDuration } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';
import { durationOption } from '../../duration-option';

export default defineCommand({
  path: 'alerts ack',
  summary: 'Acknowledge an alert. Reminders are sent at most weekly. Needs a token.',
  options: {
    for: durationOption.optional().describe('Expiry, such as 2h. Default: until resolved.'),
    sticky: z.boolean().default(false).describe('Stay acknowledged if the alert worsens or grows.'),
  },
  arguments: {
    number: z.string().describe('Alert number from "opsbro alerts list".'),
    comment: z.array(z.string()).default([]).describe('Comment.'),
  },
  async run({ options, arguments: { number, comment }, out, ...tools }) {
    const { sticky: isSticky, for: forMs } = options;
    const untilMs = forMs === undefined ? null : systemClock.wallMs() + forMs;
    const input = { id: number, comment: comment.join(' '), isSticky, untilMs };
    await openAlertClient(tools).server()('mutation', 'alerts.acknowledge', input);
    const span = forMs === undefined ? '' : ` for ${formatDuration(forMs)}`;
    out.line(`Acknowledged alert ${number}${span}.`);
    return 0;
  },
});
