import { z } from 'zod';
import { editLevel } from '@/agent/packs/edit-level';
import { defineCommand } from '../../define-command';
import { printEdited } from '../../format/edited-level';
import { levelOption } from '../../level-option';
import { packsOption, readPacks } from '../../read-packs';

export default defineCommand({
  path: 'packs update',
  summary: 'Merge built-in pack updates into overridden files.',
  options: { packs: packsOption, level: levelOption },
  arguments: { pack: z.string().describe('Pack name.') },
  async run(given) {
    const { options, out } = given;
    const { pack } = given.arguments;
    const edit = { does: 'update', pack } as const;
    return printEdited(editLevel(edit, options.level, await readPacks(given)), out);
  },
});
