import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';

export default defineCommand({
  path: 'gossip dns',
  summary: 'List DNS names and their healthy addresses.',
  options: { json: jsonOption },
  arguments: { filter: z.string().default('').describe('Show only names that contain this text.') },
  async run({ options, arguments: { filter }, agent, out }) {
    const all = await (await agent()).modules.dnsNames();
    const names = all.filter(({ name }) => name.includes(filter.toLowerCase()));
    if (options.json) out.json(names);
    else {
      await out.table({
        columns: [{ title: 'name' }, { title: 'addresses', flexible: true }],
        rows: names.map(({ name, addresses }) => [name, addresses.join(' ') || 'none healthy']),
      });
    }
    return 0;
  },
});
