import { resolve } from 'node:path';
import { z } from 'zod';
import { defineCommand } from '../../define-command';

export default defineCommand({
  path: 'packs publish',
  summary: 'Sign a pack and distribute it without a server.',
  options: {
    masterKey: z.string({ error: 'expected the master key file' }).describe('Master key file.'),
    level: z.enum(['zone', 'global']).default('zone').describe('Level. Default: zone.'),
    withdraw: z.boolean().default(false).describe('Remove the published pack from all nodes.'),
  },
  arguments: { pack: z.string().describe('Pack name.') },
  async run({ options: { masterKey, level, withdraw }, arguments: { pack }, agent, out }) {
    await (await agent()).modules.publishPack({
      level,
      pack,
      withdraw,
      masterKeyFile: resolve(masterKey),
    });
    out.line(`${withdraw ? 'Withdrew' : 'Published'} ${level}.${pack}.`);
    return 0;
  },
});
