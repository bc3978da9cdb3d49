import { AppError } from '@/common/base/errors';

const ALTERNATIVES_MAX = 1_000;

/** Pattern for one segment of a metric name. */
export interface WordPattern {
  /** Literal alternatives; undefined if it has a wildcard. */
  readonly words: readonly string[] | undefined;
  test(word: string): boolean;
}

/**
 * Parses a pattern such as `web*.cpu.{user,system}`, with `*`, `?`, `[0-9]` and `[!0-9]` within a
 * component.
 * @throws {AppError} INVALID for too many alternatives
 */
export function parsePattern(pattern: string): WordPattern[] {
  return pattern.split('.').map((word) => {
    const alternatives = expand(word);
    const globs = alternatives.map(readGlob);
    const hasWildcard = alternatives.some((text) => /[*?[]/.test(text));
    return {
      words: hasWildcard ? undefined : alternatives,
      test: (text) => globs.some((glob) => matches(glob, text)),
    };
  });
}

/** Expands `a{b,c}` to `ab` and `ac`. */
function expand(word: string): string[] {
  let expanded = [''];
  for (const [part, list] of word.matchAll(/\{([^{}]*)\}|[^{]+|\{/g)) {
    const choices = list === undefined ? [part] : list.split(',');
    if (expanded.length * choices.length > ALTERNATIVES_MAX) {
      throw new AppError('INVALID', `Expected at most ${ALTERNATIVES_MAX} alternatives in braces.`);
    }
    expanded = expanded.flatMap((start) => choices.map((choice) => start + choice));
  }
  return expanded;
}

type Token = '*' | ((character: string) => boolean);

function readGlob(text: string): Token[] {
  return [...text.matchAll(/\[(!?)([^\]]+)\]|[\s\S]/gu)].map(([part, not, set]) => {
    if (part === '*') return part;
    if (part === '?') return () => true;
    if (set === undefined) return (character) => character === part;
    const ranges = [...set.matchAll(/(.)-(.)|(.)/gu)].map(
      ([, low, high, one]) => [low ?? one ?? '', high ?? one ?? ''] as const,
    );
    return (character) =>
      ranges.some(([low, high]) => character >= low && character <= high) !== (not === '!');
  });
}

/** Backtracks only to the last `*`, so several cost no more than one. */
function matches(glob: readonly Token[], text: string): boolean {
  let place = 0;
  let star = -1;
  let resume = 0;
  let index = 0;
  while (index < text.length) {
    const token = glob[place];
    if (token === '*') {
      star = place;
      resume = index;
      place += 1;
    } else if (token?.(text[index] as string)) {
      place += 1;
      index += 1;
    } else if (star >= 0) {
      place = star + 1;
      resume += 1;
      index = resume;
    } else {
      return false;
    }
  }
  return glob.slice(place).every((token) => token === '*');
}
