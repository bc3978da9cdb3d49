import { resolve } from 'node:path';
import { z } from 'zod';
import { editLevel } from '@/agent/packs/edit-level';
import { OVERLOAD_LEVELS } from '@/agent/packs/overload-location';
import { defineCommand } from '../../define-command';
import { printEdited } from '../../format/edited-level';
import { packsOption, readPacks } from '../../read-packs';

export default defineCommand({
  path: 'packs promote',
  summary: 'Copy a pack to the zone or global level, and optionally publish it.',
  options: {
    packs: packsOption,
    from: z.enum(OVERLOAD_LEVELS).default('local').describe('Source level. Default: local.'),
    to: z
      .enum(OVERLOAD_LEVELS)
      .default('zone')
      .describe('Target level: zone or global. Default: zone.'),
    masterKey: z
      .string()
      .optional()
      .describe('Master key file. Also publishes the pack to other nodes.'),
  },
  arguments: { pack: z.string().describe('Pack name.') },
  async run(given) {
    const { from, to, masterKey } = given.options;
    const edit = { does: 'promote', pack: given.arguments.pack, from } as const;
    const code = printEdited(editLevel(edit, to, await readPacks(given)), given.out);
    if (code !== 0 || masterKey === undefined || to === 'local') return code;
    const { modules } = await given.agent();
    await modules.publishPack({
      level: to,
      pack: edit.pack,
      masterKeyFile: resolve(masterKey),
      withdraw: false,
    });
    given.out.line(`Published ${to}.${edit.pack}.`);
    return 0;
  },
});
