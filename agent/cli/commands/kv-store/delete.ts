import { z } from 'zod';
import { defineCommand } from '../../define-command';
import { negativeResult } from '../../negative-result';
import { versionOption } from '../../version-option';

export default defineCommand({
  path: 'kv-store delete',
  summary: 'Delete a key across the zone. Exits 2 if not found. This cannot be undone.',
  options: { cas: versionOption },
  arguments: { key: z.string().describe('Key, such as web/weight.') },
  async run({ options, arguments: { key }, agent, out }) {
    const { kv } = await agent();
    return negativeResult(out, async () => {
      await kv.delete(key, { version: options.cas });
      out.line(`Deleted ${key}.`);
      return 0;
    });
  },
});
