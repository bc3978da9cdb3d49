import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'ts put',
  summary: 'Record a sample locally and send it to the server.',
  options: {
    json: jsonOption,
    at: z.coerce.number().min(0).optional().describe('Unix timestamp in seconds. Default: now.'),
  },
  arguments: {
    name: z.string().describe('Metric name, such as shop.orders. Created if missing.'),
    value: z.coerce.number().describe('Numeric value.'),
  },
  async run({ options, arguments: { name, value }, agent, out }) {
    const atMs = options.at === undefined ? undefined : Math.round(options.at * 1_000);
    const { name: metric } = await (await agent()).metrics.put(name, value, atMs);
    if (options.json) out.json({ name: metric, value });
    else out.line(`${metric} ${value}`);
    return 0;
  },
});
