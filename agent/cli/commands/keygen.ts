import { defineCommand } from '../define-command';
import { jsonOption } from '../json-option';

export default defineCommand({
  path: 'keygen',
  summary: 'Generate a zone key to import on each node.',
  options: { json: jsonOption },
  arguments: {},
  async run({ options, out }) {
    const { makeZoneKeyText } = await import('@/agent/cluster/transport/zone-key');
    const key = makeZoneKeyText();
    if (options.json) out.json({ key });
    else out.line(key);
    return 0;
  },
});
