import { z } from 'zod';
import type { ChannelRow, ChannelTrial } from '@/common/alerting/channel';
import { AppError } from '@/common/base/errors';
import { openAlertClient } from '../../alert-client';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'alerts test',
  summary: 'Send a test notification. Exits 2 on failure. Needs an admin token.',
  options: {
    like: z.string().optional().describe('Alert number to use as the test content.'),
  },
  arguments: { channel: z.string().describe('Channel name.') },
  async run({ options, arguments: { channel: name }, out, ...tools }) {
    const call = openAlertClient(tools).server();
    const channels = await call<readonly ChannelRow[]>('query', 'channels.list', {});
    const found = channels.find((one) => one.name === name || one.id === name);
    if (found === undefined) throw new AppError('NOT_FOUND', `Channel ${name} not found.`);
    const { id, kind, values, terms, isOn } = found;
    const edit = { id, name: found.name, kind, values, terms, isOn };
    const input = options.like === undefined ? edit : { ...edit, incidentId: options.like };
    const { isDelivered, response } = await call<ChannelTrial>('mutation', 'channels.test', input);
    out.line(`${isDelivered ? 'delivered' : 'failed'}: ${response}`);
    return isDelivered ? 0 : 2;
  },
});
