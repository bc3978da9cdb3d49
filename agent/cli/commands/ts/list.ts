import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'ts list',
  summary: 'List locally stored metrics.',
  options: { json: jsonOption },
  arguments: { start: z.string().default('').describe('Filter by name prefix.') },
  async run({ options, arguments: { start }, agent, out }) {
    const metrics = await (await agent()).metrics.list(start);
    if (options.json) {
      out.json(metrics);
      return 0;
    }
    if (metrics.length === 0) {
      out.line(start === '' ? 'no metrics' : `no metrics with prefix ${start}`);
      return 0;
    }
    await out.table({
      columns: [{ title: 'metric' }, { title: 'unit' }, { title: 'description', flexible: true }],
      rows: metrics.map(({ name, unit, kind, help }) => [
        name,
        kind === 'counter' ? `${unit}, counter` : unit,
        help,
      ]),
    });
    return 0;
  },
});
