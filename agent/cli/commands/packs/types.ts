import { loadCollectors } from '@/agent/packs/collector-loader';
import { defineCommand } from '../../define-command';
import { folderOption, packsOption, readPacks } from '../../read-packs';

export default defineCommand({
  path: 'packs types',
  summary: 'Print TypeScript types for pack data and parameters.',
  options: { packs: packsOption, folder: folderOption },
  arguments: {},
  async run(given) {
    const { tree } = await readPacks(given);
    const { packTypes } = await import('../../pack-types/pack-types');
    given.out.write(packTypes(tree.packs, await loadCollectors(tree)));
    return 0;
  },
});
