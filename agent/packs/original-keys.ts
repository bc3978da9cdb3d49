import { didYouMean } from '@/common/base/nearest';
import type { PackFile } from './pack-tree';

const KEYS_NAMED = 20;
const NOTES = ['name', 'display_name', 'note', 'notes'];
const CHECK = [
  ...NOTES,
  ...['if_group', 'interval', 'variables', 'script'],
  ...['critical_if', 'warning_if', 'critical_output', 'warning_output', 'ok_output'],
];
const RULES = [
  ...NOTES,
  'if',
  'verify_if',
  'mode',
  'interval',
  'variables',
  'environments',
  'rule',
  'rules',
];

/** Released versions ignored these in a generator, whatever their value. */
const LATER_GENERATOR_KEYS = ['keep_on_failure', 'keep_on_disconnect', 'independent', 'restarts'];

/** The keys of each definition in the original's form, by its top-level key. */
const KNOWN_KEYS: Readonly<Record<string, readonly string[]>> = {
  check: CHECK,
  service: [...CHECK, 'check', 'port'],
  detector: [...NOTES, 'apply_if', 'add_groups', 'interval'],
  compliance: RULES,
  installor: RULES,
  generator: [
    ...NOTES,
    ...['generate_if', 'if_group', 'path', 'template', 'command'],
    ...['partial_start', 'partial_end', 'if_partial_missing'],
    ...LATER_GENERATOR_KEYS,
  ],
};

/**
 * Reports keys that have no effect. The file still loads, because the original's form has always
 * allowed additional keys.
 */
export function unknownOriginalKeys({
  root,
  document,
  at,
}: Pick<PackFile, 'root' | 'document' | 'at'>): string[] {
  const known = KNOWN_KEYS[root ?? ''];
  if (known === undefined) return [];
  const { script = '', check } = Object(document);
  // Other keys of a check are macros for its script.
  const macros = `${script} ${check?.script ?? ''}`;
  const unknownIn = (value: unknown, path: readonly string[]): string[] =>
    Object.keys(typeof value === 'object' ? (value ?? {}) : {})
      .filter((key) => !known.includes(key) && !macros.includes(`$${key}`))
      .flatMap((key, index, all) => {
        if (index > KEYS_NAMED) return [];
        const place = at([...path, key]);
        return index < KEYS_NAMED
          ? `${place}: unknown key ${key} is ignored; ${didYouMean(key, known)}.`
          : `${place}: ${all.length - index} more unknown keys are ignored.`;
      });
  const nested = root === 'service' ? unknownIn(check, ['check']) : [];
  return [...unknownIn(document, []), ...nested];
}

/** Release 1 ignored these keys of a rule file, so a working file can hold anything there. */
const LATER_RULE_KEYS = ['display_name', 'environments', 'variables', 'if'];

const KEY_SETS: Readonly<Record<string, readonly string[][]>> = {
  compliance: subsetsOf(LATER_RULE_KEYS),
  generator: subsetsOf(LATER_GENERATOR_KEYS),
};

/** Every non-empty subset, smallest first. */
function subsetsOf(keys: readonly string[]): string[][] {
  return keys
    .reduce<string[][]>((sets, key) => sets.concat(sets.map((set) => [...set, key])), [[]])
    .slice(1)
    .sort((left, right) => left.length - right.length);
}

/** Makes a rule file or generator valid by ignoring as few of those keys as possible, if that is enough. */
export function withoutInvalidKeys<File extends Pick<PackFile, 'root' | 'document'>>(
  invalid: File,
  fault: string,
  validate: (file: File) => string | undefined,
): { readonly file: File; readonly warning: string } | undefined {
  const sets = KEY_SETS[invalid.root ?? ''] ?? [];
  const document: object = Object(invalid.document);
  for (const keys of sets.filter((set) => set.every((key) => key in document))) {
    const rest = Object.entries(document).filter(([key]) => !keys.includes(key));
    const file = { ...invalid, document: Object.fromEntries(rest) };
    if (validate(file) !== undefined) continue;
    const effect =
      keys.includes('if') && !('verify_if' in document) ? ', so the rules do not run' : '';
    return { file, warning: `${fault} (ignoring ${keys.join(' and ')}${effect})` };
  }
  return undefined;
}
