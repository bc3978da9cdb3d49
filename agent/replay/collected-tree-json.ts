import type { CollectedData } from '@/agent/collectors/collector-lifecycle';
import type { Sample } from '@/agent/collectors/report-sink';
import type { Json } from '@/common/base/json';
import { segmentsOf } from '@/common/expression/collected-tree';

type Branch = Map<string, Branch | Json>;

/** A collector's numbers and facts as one tree, as expressions see them. */
export function treeOfCollected({
  samples,
  facts,
}: Pick<CollectedData, 'samples' | 'facts'>): Json {
  const root: Branch = new Map(isTree(facts) ? Object.entries(facts) : []);
  for (const { series, value } of samples) {
    const segments = segmentsOf(series).slice(1);
    const last = segments.pop();
    if (last === undefined) return value;
    let branch = root;
    for (const segment of segments) branch = branchAt(branch, segment);
    branch.set(last, value);
  }
  return root.size === 0 ? facts : jsonOf(root);
}

function branchAt(parent: Branch, key: string): Branch {
  const known = parent.get(key);
  if (known instanceof Map) return known;
  const branch: Branch = new Map(isTree(known) ? Object.entries(known) : []);
  parent.set(key, branch);
  return branch;
}

function jsonOf(branch: Branch): Json {
  const entries = [...branch].map(
    ([key, child]) => [key, child instanceof Map ? jsonOf(child) : child] as const,
  );
  return Object.fromEntries(entries);
}

function isTree(value: Branch | Json | undefined): value is { readonly [key: string]: Json } {
  const isObject = typeof value === 'object' && value !== null;
  return isObject && !Array.isArray(value) && !(value instanceof Map);
}

/**
 * Converts a recorded tree to a fresh collector result. Each number is also a sample, because
 * series paths are matched literally, even if a mount point contains dots.
 */
export function collectedOfTree(name: string, tree: Json, atMs: number): CollectedData {
  const samples = [...numbersIn(tree, [name])].map(sampleAt);
  return { atMs, samples, facts: tree, factsJson: '' };
}

/** The paths of all leaves and empty branches. */
export function* leavesIn(tree: Json, place: readonly string[] = []): Generator<readonly string[]> {
  if (!isTree(tree) || Object.keys(tree).length === 0) yield place;
  else for (const [key, child] of Object.entries(tree)) yield* leavesIn(child, [...place, key]);
}

type NumberAt = readonly [segments: readonly string[], value: number];

function* numbersIn(tree: Json, place: readonly string[]): Generator<NumberAt> {
  if (typeof tree === 'number') yield [place, tree];
  else if (isTree(tree)) {
    for (const [key, child] of Object.entries(tree)) yield* numbersIn(child, [...place, key]);
  }
}

function sampleAt([segments, value]: NumberAt): Sample {
  const dotted = segments.filter((segment) => segment.includes('.'));
  const labels = Object.fromEntries(dotted.map((segment, at) => [`key${at}`, segment]));
  const path = segments.join('.');
  const series = { path, metric: path, labels, unit: 'count', kind: 'gauge', help: '' } as const;
  return { series, value };
}
