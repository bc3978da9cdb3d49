import type { DefinitionFile } from '@/agent/packs/pack-tree';
import { AppError } from '@/common/base/errors';
import { valueAt } from '@/common/base/yaml-as-typed';
import { withNumerals } from '@/common/expression/numerals';
import type { Language } from '@/common/expression/parser';
import type { Program } from '@/common/expression/program';
import { type RootScope, treeScope } from '@/common/expression/scope';
import { Dict, type HashKey, Missing, type Value } from '@/common/expression/values';
import { ITEM_LIMITS } from '@/common/monitoring/check';
import { listedItems } from '@/common/monitoring/listed-items';

/** The language of a definition with `for_each`, which can refer to `item`. */
export function withItemRoot(language: Language): Language {
  return { ...language, roots: new Set([...language.roots, 'item']) };
}

/** Lets the numbers of a list that is written in the file print as they were typed. */
export function asTyped(
  list: Program,
  file: DefinitionFile,
  keys: readonly PropertyKey[],
): Program {
  const written = valueAt(file.spellings, [...keys, 'for_each']);
  const spellings = Array.isArray(written) ? written : undefined;
  return {
    ...list,
    resolve: async (around) => withNumerals(await list.resolve(around), spellings),
  };
}

/**
 * Each item's name and its references: `item.name`, `item.value` and `item.FIELD`.
 * @throws {AppError} INVALID for a value that is not a list of items
 */
export function itemScopes(list: Value): (readonly [string, RootScope])[] | Missing {
  if (list instanceof Missing) return list;
  const items = listedItems(list);
  if (items instanceof Missing) throw new AppError('INVALID', items.reason);
  if (items.length > ITEM_LIMITS.count) {
    const message = `for_each: expected at most ${ITEM_LIMITS.count} items, found ${items.length}`;
    throw new AppError('INVALID', message);
  }
  return items.map(({ name, value }) => {
    const fields = new Map<HashKey, readonly [Value, Value]>([
      ['sname', ['name', typeof value === 'string' && !(list instanceof Dict) ? value : name]],
      ['svalue', ['value', value]],
      ...(value instanceof Dict ? value.entries : []),
    ]);
    return [name, treeScope(new Dict(fields))] as const;
  });
}
