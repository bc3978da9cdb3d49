import { z } from 'zod';
import { findPack } from '@/agent/packs/find-in-pack';
import { overloadLocation } from '@/agent/packs/overload-location';
import { beginOverload, overloadFile } from '@/agent/packs/overload-pack';
import { defineCommand } from '../../define-command';
import { levelOption } from '../../level-option';
import { packsOption, readPacks } from '../../read-packs';

export default defineCommand({
  path: 'packs overload',
  summary: 'Override a pack file, or its parameters, at a higher level.',
  options: { packs: packsOption, level: levelOption },
  arguments: {
    name: z.string().describe('Pack name.'),
    file: z.string().optional().describe('File, such as checks/memory.yaml.'),
  },
  async run(given) {
    const { options, out } = given;
    const { name, file } = given.arguments;
    const { tree, places } = await readPacks(given);
    const pack = findPack(tree, name);
    const place = overloadLocation(pack, options.level, places);
    out.line(file === undefined ? beginOverload(pack, place) : overloadFile(pack, file, place));
    return 0;
  },
});
