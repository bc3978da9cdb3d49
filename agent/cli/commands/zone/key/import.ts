import { z } from 'zod';
import { defineCommand } from '../../../define-command';
import { installZoneKey } from '../../../install-zone-key';
import { jsonOption } from '../../../json-option';
import { readKeyText } from '../../../key-text';
import { negativeResult } from '../../../negative-result';
import { eraseOption, zoneOption } from '../../../zone-key-options';

export default defineCommand({
  path: 'zone key import',
  summary: 'Import a zone key.',
  options: {
    zone: zoneOption,
    keyFile: z
      .string()
      .optional()
      .describe('File that contains the key, or a complete key file. Default: standard input.'),
    key: z.string().optional().describe('Key value. Visible to other users of this host.'),
    erase: eraseOption,
    json: jsonOption,
  },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    return negativeResult(out, async () => {
      if (options.key !== undefined) {
        out.error('command lines are visible to all users of this host; use --key-file instead.');
      }
      const text = options.key ?? (await readKeyText(options.keyFile));
      const placed = await installZoneKey(given, () => ({ text, masterKey: undefined }));
      if (options.json) out.json(placed);
      else {
        out.line(`${placed.file}: imported the key for zone ${placed.zone}.`);
        out.line(
          placed.applied
            ? 'Applied to the running agent.'
            : 'The key applies at the next agent start.',
        );
      }
      return 0;
    });
  },
});
