import { z } from 'zod';
import { defineCommand } from '../../../define-command';
import { installZoneKey } from '../../../install-zone-key';
import { jsonOption } from '../../../json-option';
import { negativeResult } from '../../../negative-result';
import { eraseOption, zoneOption } from '../../../zone-key-options';

export default defineCommand({
  path: 'zone key generate',
  summary: 'Generate and install a zone key to encrypt gossip.',
  options: {
    zone: zoneOption,
    erase: eraseOption,
    masterKey: z.string().optional().describe('Private master key file. Created if missing.'),
    json: jsonOption,
  },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    return negativeResult(out, async () => {
      const { makeZoneKeyText } = await import('@/agent/cluster/transport/zone-key');
      const { openMasterKey } = await import('@/agent/cluster/master-key');
      const placed = await installZoneKey(given, () => ({
        text: makeZoneKeyText(),
        masterKey: options.masterKey === undefined ? undefined : openMasterKey(options.masterKey),
      }));
      if (options.json) {
        out.json({ ...placed, masterKey: options.masterKey ?? null });
        return 0;
      }
      out.line(`${placed.file}: generated a key for zone ${placed.zone}.`);
      if (options.masterKey !== undefined) {
        out.line(`${options.masterKey}: master key. Do not store it on the nodes.`);
      }
      out.line(
        placed.applied
          ? 'Applied to the running agent.'
          : 'The key applies at the next agent start.',
      );
      out.line('Copy the file to every other node and run:');
      out.line(`  opsbro zone key import --zone ${placed.zone} --key-file ${placed.file}`);
      return 0;
    });
  },
});
