import { z } from 'zod';
import { openMasterKey } from '@/agent/cluster/master-key';
import { readKeyFile, writeKeyFile } from '@/agent/cluster/transport/key-file';
import { AppError } from '@/common/base/errors';
import { defineCommand } from '../../../define-command';
import { zoneKeyLocation } from '../../../install-zone-key';
import { jsonOption } from '../../../json-option';
import { negativeResult } from '../../../negative-result';
import { zoneOption } from '../../../zone-key-options';

export default defineCommand({
  path: 'zone key master',
  summary: 'Set the master key, which signs commands, packs and node removals.',
  options: {
    zone: zoneOption,
    masterKey: z.string().optional().describe('Private master key file. Created if missing.'),
    public: z
      .string()
      .regex(/^[A-Za-z0-9+/]{43}=$/, 'expected a public master key of 44 characters')
      .optional()
      .describe('Public master key, for the other nodes.'),
    json: jsonOption,
  },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    return negativeResult(out, async () => {
      if ((options.masterKey === undefined) === (options.public === undefined)) {
        throw new AppError('INVALID', 'Specify either --master-key FILE or --public KEY.');
      }
      const { client, dataDirectory, file, zone } = await zoneKeyLocation(given);
      const keys = readKeyFile(dataDirectory, zone);
      const masterKey =
        options.masterKey === undefined
          ? Buffer.from(options.public ?? '', 'base64')
          : Buffer.from(openMasterKey(options.masterKey));
      writeKeyFile(dataDirectory, zone, { ...keys, masterKey });
      await client?.reloadZoneKey(zone);
      const half = masterKey.toString('base64');
      if (options.json) {
        out.json({ zone, file, applied: client !== undefined, public: half });
        return 0;
      }
      out.line(`${file}: saved the public master key for zone ${zone}.`);
      if (options.masterKey !== undefined) {
        out.line(`${options.masterKey}: master key. Do not store it on the nodes.`);
        out.line('On every other node in the zone, run:');
        out.line(`  opsbro zone key master --zone ${zone} --public ${half}`);
      }
      return 0;
    });
  },
});
