import { z } from 'zod';
import { findPack, findParameter } from '@/agent/packs/find-in-pack';
import type { PackParameter } from '@/agent/packs/pack-tree';
import { defineCommand } from '../../../define-command';
import { parameterView, valueText } from '../../../format/pack-text';
import { jsonOption } from '../../../json-option';
import type { Output } from '../../../output';
import { packsOption, readPacks, upToLevelOption } from '../../../read-packs';

export default defineCommand({
  path: 'packs parameters get',
  summary: 'Show pack parameters with values and sources.',
  options: {
    packs: packsOption,
    level: upToLevelOption,
    json: jsonOption,
    value: z.boolean().default(false).describe('Print only the value of the named parameter.'),
  },
  arguments: {
    pack: z.string().describe('Pack name.'),
    parameter: z.string().optional().describe('Parameter name.'),
  },
  async run(given) {
    const { options, out } = given;
    const { pack: packName, parameter } = given.arguments;
    const pack = findPack((await readPacks(given, options.level)).tree, packName);
    if (parameter !== undefined) {
      const one = findParameter(pack, parameter);
      if (options.json) out.json(parameterView(one));
      else if (options.value) out.line(valueText(one));
      else printParameter(one, out);
    } else if (options.json) out.json(pack.parameters.map(parameterView));
    else for (const each of pack.parameters) printParameter(each, out);
    return 0;
  },
});

function printParameter(parameter: PackParameter, out: Output): void {
  const { name, definition, level, place, hides } = parameter;
  const { help, unit, type, min, max, choices } = definition;
  const bounds = [
    ...(unit === undefined ? [] : [unit]),
    ...(min === undefined ? [] : [`at least ${min}`]),
    ...(max === undefined ? [] : [`at most ${max}`]),
    ...(choices === undefined ? [] : [`one of ${choices.join(', ')}`]),
  ];
  out.line(`${out.paint('bold', name)} = ${valueText(parameter)}`);
  out.line(`  ${help} (${[type, ...bounds].join(', ')})`);
  out.line(out.paint('dim', `  ${level}: ${place}`));
  for (const each of hides) {
    out.line(
      out.paint(
        'dim',
        `  overrides ${valueText({ ...each, definition })}, ${each.level}: ${each.place}`,
      ),
    );
  }
}
