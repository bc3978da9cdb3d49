import { didYouMean } from '@/common/base/nearest';
import type { PackLevel } from '@/common/base/pack';
import { readCompliance } from '@/common/compliance/read-compliance';
import {
  type RuleModeEntry,
  type RuleModes,
  ruleModeEntries,
} from '@/common/compliance/rule-modes';
import type { LastGoodCache } from './last-good-cache';
import type { PackEntry } from './pack-source';
import type { PackError, PackFile } from './pack-tree';
import { type GoodRead, readLastGood } from './read-last-good';
import { schemaError } from './schema-error';
import { readYaml, type YamlText } from './yaml-text';

interface ModesFile {
  readonly entry: PackEntry;
  readonly level: PackLevel;
}

interface ModesContext {
  readonly memory: LastGoodCache;
  readonly faults: PackError[];
  readonly warnings: PackError[];
}

interface ParsedModes extends Pick<YamlText, 'at'> {
  readonly entries: readonly RuleModeEntry[];
}

/** @param files highest precedence first */
export function overlayRuleModes(
  pack: string,
  files: readonly ModesFile[],
  ruleFiles: readonly PackFile[],
  { memory, faults, warnings }: ModesContext,
): RuleModes {
  const levels = files.map(({ entry, level }) => {
    const located = (message: string): PackError => ({ pack, level, path: entry.path, message });
    const { read, faults: found } = readLastGood(entry, memory, (text) => parse(entry.path, text));
    faults.push(...found.map(located));
    if (read !== undefined) warnings.push(...unmatched(read, ruleFiles).map(located));
    return read?.entries;
  });
  return levels.every((entries) => entries !== undefined) ? levels : null;
}

function parse(path: string, text: string): GoodRead<ParsedModes> {
  const { value, at } = readYaml(path, text);
  const fault = schemaError(ruleModeEntries, value ?? [], at);
  if (fault !== undefined) return { read: undefined, faults: [fault] };
  return { read: { entries: ruleModeEntries.parse(value ?? []), at }, faults: [] };
}

function unmatched({ entries, at }: ParsedModes, ruleFiles: readonly PackFile[]): string[] {
  const names = new Map(ruleFiles.map((file) => [file.name, ruleNames(file)]));
  return entries.flatMap(({ file, rule }, index) => {
    const rules = names.get(file);
    if (rules === undefined)
      return `${at([index, 'file'])}: no effect, because this pack has no rule file ${file}; ${didYouMean(file, [...names.keys()])}.`;
    if (rules.includes(rule)) return [];
    return `${at([index, 'rule'])}: no effect, because ${file} has no rule named ${JSON.stringify(rule)}; ${didYouMean(rule, rules)}.`;
  });
}

function ruleNames(file: PackFile): string[] {
  const read = readCompliance(file);
  return 'problem' in read ? [] : read.rules.map(({ name }) => name);
}
