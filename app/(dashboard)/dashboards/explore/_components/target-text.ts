import type { CatalogueMetric, PathWord } from '@/common/metrics/explore';

/**
 * Pattern for a metric on every node: `*.diskusage.*.pct_used`.
 * @param fixedLabels values for some labels; the rest become wildcards
 */
export function patternOf(
  { words }: Pick<CatalogueMetric, 'words'>,
  fixedLabels: Readonly<Record<string, string>> = {},
): string {
  const wordOf = (word: PathWord) =>
    typeof word === 'string' ? word : (fixedLabels[word.label] ?? '*');
  return ['*', ...words.map(wordOf)].join('.');
}

export interface FunctionParameter {
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
}

const EXAMPLES: Readonly<Record<string, string>> = {
  integer: '10',
  float: '1',
  string: '"name"',
  interval: '"10min"',
  intOrInterval: '"10min"',
  node: '0',
  nodeOrTag: '0',
  aggFunc: '"average"',
};

/** Wraps a target in a function, with placeholders for required arguments. */
export function wrapped(
  target: string,
  { name, params }: { readonly name: string; readonly params: readonly FunctionParameter[] },
): string {
  const more = params
    .slice(1)
    .filter(({ required }) => required)
    .map(({ type }) => EXAMPLES[type] ?? target);
  return `${name}(${[target, ...more].join(', ')})`;
}

/**
 * Strips common segments: `web-1.cpu.user` and `web-2.cpu.user` become `web-1` and `web-2`. Single
 * names, function results and aliases are unchanged.
 */
export function shortNames(names: readonly string[]): readonly string[] {
  if (names.length < 2 || names.some((name) => /[\s(]/.test(name))) return names;
  const split = names.map((name) => name.split('.'));
  const [first = []] = split;
  if (split.some(({ length }) => length !== first.length)) return names;
  const differs = first.map((word, index) => split.some((words) => words[index] !== word));
  return split.map(
    (words, at) => words.filter((_, index) => differs[index]).join(' ') || names[at] || '',
  );
}
