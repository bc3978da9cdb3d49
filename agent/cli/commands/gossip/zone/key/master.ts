import { z } from 'zod';
import { AppError } from '@/common/errors';
import { openMasterKey } from '../../../../../cluster/master-key';
import { readKeyFile, writeKeyFile } from '../../../../../transport/key-file';
import { defineCommand } from '../../../../define-command';
import { jsonOption } from '../../../../json-option';
import { negativeResult } from '../../../../negative-result';
import { zoneKeyPlace } from '../../../../place-zone-key';
import { zoneOption } from '../../../../zone-key-options';

export default defineCommand({
  path: 'gossip zone key master',
  summary: 'Set the master key by which nodes may be made to leave; the key of the zone stays.',
  options: {
    zone: zoneOption,
    masterKey: z.string().optional().describe('File of the master key; made unless it is there.'),
    public: z
      .string()
      .regex(/^[A-Za-z0-9+/]{43}=$/, 'expected the public half of a master key, 44 characters')
      .optional()
      .describe('Its public half alone, as this command prints it: for the other nodes.'),
    json: jsonOption,
  },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    return negativeResult(out, async () => {
      if ((options.masterKey === undefined) === (options.public === undefined)) {
        throw new AppError('INVALID', 'Give either --master-key FILE or --public KEY.');
      }
      const { client, dataDirectory, file, zone } = await zoneKeyPlace(given);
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
      out.line(`${file}: has the public half of the master key of the zone ${zone}.`);
      if (options.masterKey !== undefined) {
        out.line(`${options.masterKey}: the master key. Keep it away from the nodes.`);
        out.line('On each other node of the zone:');
        out.line(`  opsbro gossip zone key master --zone ${zone} --public ${half}`);
      }
      return 0;
    });
  },
});
