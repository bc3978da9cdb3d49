import { z } from 'zod';
import { acceptKey } from '@/agent/cluster/transport/key-rotation';
import { parseZoneKeyText } from '@/agent/cluster/transport/zone-key';
import { changeZoneKey, printStep } from '../../../change-zone-key';
import { defineCommand } from '../../../define-command';
import { jsonOption } from '../../../json-option';
import { readKeyText } from '../../../key-text';
import { negativeResult } from '../../../negative-result';
import { zoneOption } from '../../../zone-key-options';

export default defineCommand({
  path: 'zone key accept',
  summary: 'Key rotation, step 1 of 3: accept a new key from opsbro keygen.',
  options: {
    zone: zoneOption,
    keyFile: z
      .string()
      .optional()
      .describe('File that contains the new key. Default: standard input.'),
    json: jsonOption,
  },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    return negativeResult(out, async () => {
      const text = await readKeyText(options.keyFile);
      const changed = await changeZoneKey(given, (entries, zone) => {
        const bytes = parseZoneKeyText(text.trim(), 'The input');
        return acceptKey(entries, { zone, bytes, state: 'accept' });
      });
      if (options.json) out.json(changed);
      else printStep(out, changed, 'opsbro zone key use');
      return 0;
    });
  },
});
