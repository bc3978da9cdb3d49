import type { Unit } from '@/common/base/metric';
import type { WordPattern } from './metric-pattern';

/** Where the samples of a metric are. */
export interface MetricSource {
  readonly seriesId: number;
  /** Only grows until a restart. */
  readonly isCounter: boolean;
  readonly unit: Unit;
}

/** What a pattern found; without a source it is a branch, with further words below it. */
export interface FoundMetric {
  /** `web.cpu.user` */
  readonly name: string;
  readonly source?: MetricSource;
}

interface Place {
  source?: MetricSource;
  children?: Map<string, Place>;
}

/** The metrics of one node by the words of their names: a search goes only where its words lead. */
export class MetricTree {
  readonly #root = new Map<string, Place>();
  #size = 0;

  /** Metrics in it. */
  get size(): number {
    return this.#size;
  }

  /** Of two metrics that come out with one name, the second gets its series' number behind it. */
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

  /** @param start the name that those found begin with */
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

/** Words without a wildcard are looked up instead of compared with all there are. */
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
