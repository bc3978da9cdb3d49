import type { Unit } from '@/common/base/metric';
import type { WordPattern } from './metric-pattern';

/** Locates a metric's samples. */
export interface MetricSource {
  readonly seriesId: number;
  /** Monotonic until a restart. */
  readonly isCounter: boolean;
  readonly unit: Unit;
}

/** A pattern match. Without a source, it is a branch. */
export interface FoundMetric {
  /** `web.cpu.user` */
  readonly name: string;
  readonly source?: MetricSource;
}

interface Place {
  source?: MetricSource;
  children?: Map<string, Place>;
}

/** A trie of one node's metrics by name segment. Searches visit only matching branches. */
export class MetricTree {
  readonly #root = new Map<string, Place>();
  #size = 0;

  /** Number of metrics. */
  get size(): number {
    return this.#size;
  }

  /** On a name collision, the second metric gets its series ID as a suffix. */
  add(words: readonly string[], source: MetricSource): void {
    const last = words.length - 1;
    let children = this.#root;
    for (const word of words.slice(0, last)) {
      const place = placeIn(children, word);
      place.children ??= new Map();
      children = place.children;
    }
    const word = words[last] ?? '';
    const place = placeIn(children, word);
    const free =
      place.source === undefined ? place : placeIn(children, `${word}_${source.seriesId}`);
    free.source = source;
    this.#size += 1;
  }

  /** @param start prefix for the returned names */
  find(pattern: readonly WordPattern[], start: string): Generator<FoundMetric> {
    return search(this.#root, pattern, start);
  }
}

function placeIn(children: Map<string, Place>, word: string): Place {
  const place = children.get(word) ?? {};
  children.set(word, place);
  return place;
}

function* search(
  children: ReadonlyMap<string, Place>,
  [word, ...rest]: readonly WordPattern[],
  start: string,
): Generator<FoundMetric> {
  if (word === undefined) return;
  for (const [text, place] of candidates(children, word)) {
    const name = `${start}.${text}`;
    if (rest.length > 0) {
      if (place.children !== undefined) yield* search(place.children, rest, name);
      continue;
    }
    if (place.source !== undefined) yield { name, source: place.source };
    if (place.children !== undefined) yield { name };
  }
}

/** Literal segments use a lookup instead of a scan. */
function* candidates(
  children: ReadonlyMap<string, Place>,
  { words, test }: WordPattern,
): Generator<readonly [string, Place]> {
  for (const text of new Set(words)) {
    const place = children.get(text);
    if (place !== undefined) yield [text, place];
  }
  if (words !== undefined) return;
  for (const entry of children) if (test(entry[0])) yield entry;
}
