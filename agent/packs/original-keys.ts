import type { PackFile } from './pack-tree';
import { didYouMean } from './schema-error';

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
      .map(
        (key) => `${at([...path, key])}: unknown key ${key} is ignored; ${didYouMean(key, known)}.`,
      );
  const nested = root === 'service' ? unknownIn(check, ['check']) : [];
  return [...unknownIn(document, []), ...nested];
}
