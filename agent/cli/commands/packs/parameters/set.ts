import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { findPack, findParameter } from '@/agent/packs/find-in-pack';
import { overloadLocation } from '@/agent/packs/overload-location';
import type { PackParameter } from '@/agent/packs/pack-tree';
import { setParameter } from '@/agent/packs/set-parameter';
import { outranks, type PackLevel } from '@/common/base/pack';
import { parameterValueOf } from '@/common/packs/edits/parameter-value';
import { defineCommand } from '../../../define-command';
import { levelOption } from '../../../level-option';
import { packsOption, readPacks } from '../../../read-packs';
import { UsageError } from '../../../usage-error';

export default defineCommand({
  path: 'packs parameters set',
  summary: 'Set a pack parameter at one level.',
  options: { packs: packsOption, level: levelOption },
  arguments: {
    pack: z.string().describe('Pack name.'),
    parameter: z.string().describe('Parameter name.'),
    value: z
      .string()
      .describe(
        'Value. Write a list as a,b,c, or as ["a,b", "c"] if items contain commas. Use - to read standard input.',
      ),
  },
  async run(given) {
    const { options, out } = given;
    const { pack: packName, parameter: name, value: valueText } = given.arguments;
    const { tree, places } = await readPacks(given);
    const pack = findPack(tree, packName);
    const parameter = findParameter(pack, name);
    refuseBelowDefinition(parameter, options.level);
    const { definition, level } = parameter;
    if (definition.secret === true && valueText !== '-') {
      throw new UsageError(
        `${name} is secret, and command lines are visible to all users of this host. Use - and pass the value on standard input.`,
      );
    }
    const text = valueText === '-' ? readFileSync(0, 'utf8').replace(/\r?\n$/, '') : valueText;
    const value = parameterValueOf(name, text, definition);
    const place = overloadLocation(pack, options.level, places);
    out.line(`${setParameter(place, parameter, value)}: ${name} is set.`);
    out.line(whenInForce(options.level, level));
    return 0;
  },
});

/**
 * A value at a level below the parameter's definition would be a file error and never take effect.
 */
function refuseBelowDefinition({ name, level, hides }: PackParameter, written: PackLevel): void {
  const definedAt = hides.at(-1)?.level ?? level;
  if (!outranks(definedAt, written)) return;
  throw new UsageError(
    `${name} is defined at level ${definedAt}, which overrides ${written}: set it with --level ${definedAt}.`,
  );
}

function whenInForce(written: PackLevel, present: PackLevel): string {
  return outranks(present, written)
    ? `It is overridden by level ${present}.`
    : 'A running agent applies it within five seconds.';
}
