import { RE2JS } from 're2js';
import { BoundedCache } from '@/common/base/bounded-cache';
import type { Pattern, Regex } from './regex';

/** Cache size. Checks reuse the same few patterns on every run. */
const CACHE_MAX = 200;
/**
 * Limit on counted repetitions: `(a{0,50}){0,50}` has 2,500 states and is correspondingly slow to
 * compile.
 */
const REPEATS_MAX = 1_000;

/** RE2 regular expressions, without lookaround or backreferences. */
export function createRegex(): Regex {
  const kept = new BoundedCache<string, Pattern>(CACHE_MAX);
  return {
    compile(pattern, { ignoreCase }) {
      const key = `${ignoreCase} ${pattern}`;
      return kept.get(key) ?? kept.put(key, compile(pattern, ignoreCase));
    },
  };
}

function compile(pattern: string, ignoreCase: boolean): Pattern {
  const repeats = repeatsOf(pattern);
  if (repeats > REPEATS_MAX) {
    throw new Error(`it repeats up to ${repeats} times; at most ${REPEATS_MAX} are allowed`);
  }
  const compiled = RE2JS.compile(pattern, ignoreCase ? RE2JS.CASE_INSENSITIVE : 0);
  return {
    size: compiled.programSize(),
    test: (text) => compiled.matcher(text).find(),
    *matches(text) {
      const matcher = compiled.matcher(text);
      while (matcher.find()) {
        const groups = Array.from(
          { length: matcher.groupCount() + 1 },
          (_, at) => matcher.group(at) ?? '',
        );
        yield { start: matcher.start(), end: matcher.end(), groups };
      }
    },
  };
}

/** Worst-case count: nested repetitions multiply, and adjacent ones add. */
function repeatsOf(pattern: string): number {
  const counts = [...pattern.matchAll(/\{(\d+)(?:,(\d*))?\}/g)].map(([, low, high]) =>
    Number(high || low),
  );
  const areNested = /\)\{/.test(pattern);
  return counts.reduce(
    (total, count) => (areNested ? total * count : total + count),
    areNested ? 1 : 0,
  );
}
