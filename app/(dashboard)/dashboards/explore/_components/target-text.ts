import type { CatalogueMetric, PathWord } from '@/common/metrics/explore';

/**
 * `*.diskusage.*.pct_used`: a metric on every node.
 * @param said words for some of its labels; the others are any
 */
export function patternOf(
  { words }: Pick<CatalogueMetric, 'words'>,
  said: Readonly<Record<string, string>> = {},
): string {
  const wordOf = (word: PathWord) => (typeof word === 'string' ? word : (said[word.label] ?? '*'));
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

/** A target inside a function, with something in each place that must be filled. */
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
 * What tells names apart: `web-1.cpu.user` and `web-2.cpu.user` are `web-1` and `web-2`. A single one,
 * and what functions and people named, stays whole.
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
