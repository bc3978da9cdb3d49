import type { Json } from '@/common/base/json';
import type { SeriesDescription } from '@/common/base/metric';
import { fromJson } from './json';
import type { Path } from './path';
import { findIn } from './scope';
import { Dict, type HashKey, type Value } from './values';

/** A collector run's numeric samples and facts. */
export interface CollectedValues {
  readonly samples: readonly CollectedNumber[];
  readonly facts: Json;
}

interface CollectedNumber {
  readonly series: Pick<SeriesDescription, 'path' | 'labels'>;
  readonly value: number;
}

/** One run's values, indexed by path for common lookups and as a tree for the rest. */
export class CollectedTree {
  readonly #name: string;
  readonly #data: CollectedValues;
  readonly #numbers: ReadonlyMap<string, number>;
  #tree: Value | undefined;

  /** @param name the collector name */
  constructor(name: string, data: CollectedValues) {
    this.#name = name;
    this.#data = data;
    this.#numbers = new Map(data.samples.map(({ series, value }) => [series.path, value]));
  }

  /** @param path starts with the collector name */
  lookup(path: Path): Value {
    const number = this.#numbers.get(path.below);
    if (number !== undefined) return number;
    this.#tree ??= treeOf(this.#data);
    return findIn(this.#tree, path.segments.slice(1), `collector.${this.#name}`);
  }
}

interface Branch extends Map<string, Branch | Value> {}

/** Merges a run's samples and facts into one tree of dicts. */
function treeOf({ samples, facts }: CollectedValues): Value {
  const root: Branch = new Map();
  for (const { series, value } of samples) {
    const segments = segmentsOf(series).slice(1);
    const last = segments.pop();
    if (last === undefined) return value;
    let branch = root;
    for (const segment of segments) branch = branchAt(branch, segment);
    branch.set(last, value);
  }
  return merged(root, fromJson(facts));
}

function branchAt(parent: Branch, key: string): Branch {
  const known = parent.get(key);
  if (known instanceof Map) return known;
  const branch: Branch = new Map();
  parent.set(key, branch);
  return branch;
}

function merged(branch: Branch, facts: Value): Value {
  const entries = new Map<HashKey, readonly [Value, Value]>(
    facts instanceof Dict ? facts.entries : [],
  );
  for (const [key, child] of branch) {
    const fact = entries.get(`s${key}`)?.[1] ?? null;
    entries.set(`s${key}`, [key, child instanceof Map ? merged(child, fact) : child]);
  }
  return entries.size === 0 ? facts : new Dict(entries);
}

/**
 * Splits a series path into keys. Label values may contain dots, as in
 * `diskusage./mnt/a.b.pct_used` with the label `/mnt/a.b`.
 */
export function segmentsOf({ path, labels }: Pick<SeriesDescription, 'path' | 'labels'>): string[] {
  // Collector paths are lower-case, while labels keep their case.
  const dotted = Object.values(labels)
    .filter((label) => label.includes('.'))
    .flatMap((label) => [label, label.toLowerCase()]);
  const segments: string[] = [];
  let rest = path;
  while (rest !== '') {
    const whole = dotted.find((label) => rest === label || rest.startsWith(`${label}.`));
    const segment = whole ?? rest.split('.', 1)[0] ?? rest;
    segments.push(segment);
    rest = rest.slice(segment.length + 1);
  }
  return segments;
}
