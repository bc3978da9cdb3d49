import { z } from 'zod';
import { editLevel } from '@/agent/packs/edit-level';
import { PACK_NAME_FORM } from '@/common/base/pack';
import { defineCommand } from '../../define-command';
import { printEdited } from '../../format/edited-level';
import { levelOption } from '../../level-option';
import { packsOption, readPacks } from '../../read-packs';

export default defineCommand({
  path: 'packs copy',
  summary: "Copy a pack's definitions, without collectors, to a new pack.",
  options: { packs: packsOption, level: levelOption },
  arguments: {
    pack: z.string().describe('Pack name.'),
    name: z
      .string()
      .regex(PACK_NAME_FORM, 'expected lowercase letters, digits and -')
      .describe('New pack name.'),
  },
  async run(given) {
    const { options, out } = given;
    const { pack, name } = given.arguments;
    const edit = { does: 'copy', pack, name } as const;
    return printEdited(editLevel(edit, options.level, await readPacks(given)), out);
  },
});
