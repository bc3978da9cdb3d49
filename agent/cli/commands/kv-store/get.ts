import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { negativeResult } from '../../negative-result';

export default defineCommand({
  path: 'kv-store get',
  summary: 'Print a key as KEY::VALUE. Exits 2 if not found.',
  options: {
    value: z.boolean().default(false).describe('Print only the raw value.'),
    json: jsonOption,
  },
  arguments: { key: z.string().describe('Key, such as web/weight.') },
  async run({ options, arguments: { key }, agent, out }) {
    const { kv } = await agent();
    return negativeResult(out, async () => {
      const found = await kv.get(key);
      if (options.json) out.json(found);
      else if (options.value && !out.isTerminal) out.write(found.value);
      else if (options.value) out.line(found.value);
      else out.line(`${key}::${found.value}`);
      return 0;
    });
  },
});
