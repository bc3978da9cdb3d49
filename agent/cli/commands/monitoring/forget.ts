import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'monitoring forget',
  summary: 'Stop expecting a missing service, mount, disk or container, or accept a new privilege.',
  options: { json: jsonOption },
  arguments: { item: z.string().min(1).describe('An item, such as /data or cron.service.') },
  async run({ options, arguments: { item }, agent, out }) {
    const checks = await (await agent()).forgetItem(item);
    if (options.json) out.json({ item, checks });
    else out.line(`Forgot ${item} in ${checks.join(', ')}. It is monitored again if it returns.`);
    return 0;
  },
});
