import { z } from 'zod';
import type { Pack } from '@/agent/packs/pack-tree';
import { defineCommand } from '../../define-command';
import { jsonOption } from '../../json-option';
import { packsOption, readPacks, upToLevelOption } from '../../read-packs';

export default defineCommand({
  path: 'packs list',
  summary: 'List packs and their levels.',
  options: {
    packs: packsOption,
    level: upToLevelOption,
    json: jsonOption,
    names: z.boolean().default(false).describe('Print only names, one per line.'),
  },
  arguments: {},
  async run(given) {
    const { options, out } = given;
    const { tree } = await readPacks(given, options.level);
    if (options.json) {
      out.json(tree.packs.map((pack) => ({ ...pack.manifest, ...counts(pack) })));
      return 0;
    }
    if (options.names) {
      for (const { name } of tree.packs) out.line(name);
      return 0;
    }
    await out.table({
      columns: [
        { title: 'pack' },
        { title: 'version' },
        { title: 'levels' },
        { title: 'collectors', align: 'right' },
        { title: 'detectors', align: 'right' },
        { title: 'checks', align: 'right' },
        { title: 'parameters', align: 'right' },
        { title: 'description', flexible: true },
      ],
      rows: tree.packs.map((pack) => {
        const { levels, collectors, detectors, checks, parameters } = counts(pack);
        const numbers = [collectors, detectors, checks, parameters].map(String);
        const { version, summary } = pack.manifest;
        return [pack.name, version, levels.join(' > '), ...numbers, summary];
      }),
    });
    return 0;
  },
});

function counts({ directories, collectors, files, parameters }: Pack) {
  return {
    /** Highest precedence first. */
    levels: [...new Set(directories.map(({ level }) => level))],
    collectors: collectors.length,
    detectors: files.detectors.length,
    checks: files.checks.length,
    dashboards: files.dashboards.length,
    parameters: parameters.length,
  };
}
