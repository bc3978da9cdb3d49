import type { FactValue } from '@/common/base/fact';
import type { SeriesDescription } from '@/common/base/metric';
import type { Sample } from './report-sink';
import { createSeriesNode, forget, type SeriesNode, seriesNodeAt } from './series-tree';
import type { LegacyReceived, MetricNode, Received, Shape, Spec } from './shape';

/** One run's output: numbers as samples, and facts as a tree with lower-case keys. */
export interface Flattened {
  /** All current values. */
  readonly samples: readonly Sample[];
  /**
   * The samples to store. They differ from `samples` only for series received from external
   * senders.
   */
  readonly updates: readonly Sample[];
  /** `null` when there are none. */
  readonly facts: FactValue;
  /** `facts` as JSON text; `''` when there are none. */
  readonly factsJson: string;
}

/** @throws {Error} with the path and the expected value, if the data does not match the spec */
export type Flatten = (data: unknown) => Flattened;

/** More than a large host produces, but small enough for a report. */
const SERIES_MAX = 2_000;
/** Most exporters have a few hundred series; some have thousands. */
const RECEIVED_MAX = 5_000;
const FACTS_BYTES_MAX = 524_288;
const FACT_DEPTH_MAX = 16;
/** A series that was absent for this many runs is forgotten. */
const FORGET_AFTER_RUNS = 64;

/**
 * Converts a collector's result to samples and facts, and rejects data that does not match its
 * spec. A series keeps the same description object across runs.
 */
export function createFlattener(collector: string, spec: Spec): Flatten {
  const root = createSeriesNode(collector);
  let run = 0;
  return (data) => {
    run += 1;
    const samples: Sample[] = [];
    const received: Received[] = [];
    const facts = walk({ run, samples, received }, spec, data, root) ?? null;
    const factsJson = facts === null ? '' : JSON.stringify(facts);
    checkFactsSize(collector, factsJson);
    if (run % FORGET_AFTER_RUNS === 0) forget(root, run - FORGET_AFTER_RUNS);
    if (received.length === 0) return { samples, updates: samples, facts, factsJson };
    return {
      samples: [...samples, ...received.flatMap(({ current }) => current)],
      updates: [...samples, ...received.flatMap(({ updates }) => updates)],
      facts,
      factsJson,
    };
  };
}

/** As `createFlattener`, for one run. */
export function flatten(collector: string, spec: Spec, data: unknown): Flattened {
  return createFlattener(collector, spec)(data);
}

interface Walk {
  readonly run: number;
  readonly samples: Sample[];
  readonly received: Received[];
}

/** @returns the facts found at `place` and below, `undefined` when there are none. */
function walk(state: Walk, spec: Spec, value: unknown, place: SeriesNode): FactValue | undefined {
  place.seenRun = state.run;
  const { node } = spec;
  switch (node.is) {
    case 'metric':
      addSample(state, node, value, place);
      return undefined;
    case 'fact':
      checkFact(value, place.path, 0);
      return value as FactValue;
    case 'group':
      return walkGroup(state, node.inner, value, place);
    case 'each':
      return walkEach(state, node, value, place);
    case 'open':
      return walkOpen(state, node, value, place);
    case 'received':
      state.received.push(checkReceived(value as Received, place));
      return undefined;
  }
}

type FactEntry = readonly [string, FactValue];

function walkGroup(
  state: Walk,
  shape: Shape,
  value: unknown,
  place: SeriesNode,
): FactValue | undefined {
  const branch = branchOf(value, place, 'an object with the declared keys');
  const facts = walkDeclared(state, shape, branch, place);
  for (const key of Object.keys(branch)) {
    if (!Object.hasOwn(shape, key) && branch[key] !== undefined) {
      throw new Error(`${place.path}: the key ${quote(key)} was returned and is not declared`);
    }
  }
  return treeOf(facts);
}

function walkDeclared(
  state: Walk,
  shape: Shape,
  branch: Record<string, unknown>,
  place: SeriesNode,
): FactEntry[] {
  const facts: FactEntry[] = [];
  for (const key in shape) {
    const inner = shape[key] as Spec;
    const child = branch[key];
    if (child === undefined) {
      if (inner.optional) continue;
      throw new Error(`${place.path}: the key ${quote(key)} is declared and was not returned`);
    }
    visit(state, inner, child, { place: seriesNodeAt(place, key, {}, state.run), facts });
  }
  return facts;
}

function walkEach(
  state: Walk,
  node: { readonly label: string; readonly inner: Spec },
  value: unknown,
  place: SeriesNode,
): FactValue | undefined {
  const branch = branchOf(value, place, `an object with one entry for each ${node.label}`);
  const facts: FactEntry[] = [];
  for (const key of Object.keys(branch)) {
    const child = branch[key];
    if (child === undefined && node.inner.optional) continue;
    const at = seriesNodeAt(place, key, { label: node.label }, state.run);
    visit(state, node.inner, child, { place: at, facts });
  }
  return treeOf(facts);
}

function walkOpen(
  state: Walk,
  node: { readonly known: Shape; readonly rest: Spec<number> },
  value: unknown,
  place: SeriesNode,
): FactValue | undefined {
  const branch = branchOf(value, place, 'an object');
  const facts = walkDeclared(state, node.known, branch, place);
  for (const key of Object.keys(branch)) {
    if (Object.hasOwn(node.known, key) || branch[key] === undefined) continue;
    visit(state, node.rest, branch[key], { place: seriesNodeAt(place, key, {}, state.run), facts });
  }
  return treeOf(facts);
}

function visit(
  state: Walk,
  spec: Spec,
  value: unknown,
  { place, facts }: { readonly place: SeriesNode; readonly facts: FactEntry[] },
): void {
  const found = walk(state, spec, value, place);
  if (found !== undefined) facts.push([place.key, found]);
}

/** From entries, because a key such as `__proto__` then stays a key. */
function treeOf(entries: readonly FactEntry[]): FactValue | undefined {
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

function addSample(state: Walk, node: MetricNode, value: unknown, place: SeriesNode): void {
  if (typeof value !== 'number' || !Number.isFinite(value)) {
    throw new Error(`${place.path}: expected a number (${node.unit}), found ${show(value)}`);
  }
  if (state.samples.length === SERIES_MAX) {
    throw new Error(`${place.path}: expected at most ${SERIES_MAX} series from one collector`);
  }
  place.series ??= describe(node, place);
  state.samples.push({ series: place.series, value: rounded(value) });
}

/**
 * The listener has already described these series. This checks only their path prefix and values.
 */
function checkReceived(given: Received | LegacyReceived, { path }: SeriesNode): Received {
  const { current, updates } =
    'standing' in given ? { current: given.standing, updates: given.news } : given;
  if (current.length > RECEIVED_MAX) {
    throw new Error(`${path}: expected at most ${RECEIVED_MAX} series from external senders`);
  }
  for (const { series, value } of [...current, ...updates]) {
    const isHere = series.path.startsWith(`${path}.`) && series.metric.startsWith(`${path}.`);
    if (isHere && Number.isFinite(value)) continue;
    throw new Error(`${path}: expected numbers below it, found ${series.path} = ${show(value)}`);
  }
  const held = current.map(roundedSample);
  return { current: held, updates: updates === current ? held : updates.map(roundedSample) };
}

function roundedSample(sample: Sample): Sample {
  return Number.isInteger(sample.value) ? sample : { ...sample, value: rounded(sample.value) };
}

/**
 * Rounds to three decimals, or six below 0.1. The spurious digits of a quotient cost storage:
 * 33.333 takes two bytes, 33.333333333333336 takes eight.
 */
function rounded(value: number): number {
  if (Number.isInteger(value)) return value;
  const scale = Math.abs(value) < 0.1 ? 1_000_000 : 1_000;
  return Math.round(value * scale) / scale;
}

function describe({ unit, kind, help }: MetricNode, place: SeriesNode): SeriesDescription {
  const { metric, labels, path } = place;
  return { metric, labels, path, unit, kind, help };
}

function branchOf(value: unknown, place: SeriesNode, expected: string): Record<string, unknown> {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
    return value as Record<string, unknown>;
  }
  throw new Error(`${place.path}: expected ${expected}, found ${show(value)}`);
}

function checkFact(value: unknown, path: string, depth: number): void {
  if (depth > FACT_DEPTH_MAX) {
    throw new Error(`${path}: expected a fact at most ${FACT_DEPTH_MAX} levels deep`);
  }
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return;
  if (typeof value === 'number' && Number.isFinite(value)) return;
  if (!isJsonContainer(value)) {
    throw new Error(`${path}: expected a JSON-serialisable fact, found ${show(value)}`);
  }
  // A package list has thousands of entries, whose paths only an error needs.
  if (depth < FACT_DEPTH_MAX && Array.isArray(value) && value.every(isText)) return;
  for (const [key, inner] of Object.entries(value)) checkFact(inner, `${path}.${key}`, depth + 1);
}

function isText(value: unknown): boolean {
  return typeof value === 'string';
}

function isJsonContainer(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value)) return true;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function checkFactsSize(collector: string, json: string): void {
  // A character is at most three bytes, so most trees need no count.
  if (json.length * 3 <= FACTS_BYTES_MAX) return;
  const sizeBytes = Buffer.byteLength(json);
  if (sizeBytes <= FACTS_BYTES_MAX) return;
  throw new Error(`${collector}: expected at most 512 KiB of facts, found ${sizeBytes} bytes`);
}

function quote(text: string): string {
  return JSON.stringify(text.length > 64 ? `${text.slice(0, 64)}…` : text);
}

function show(value: unknown): string {
  if (typeof value === 'string') return `the text ${quote(value)}`;
  if (value === undefined) return 'nothing';
  if (typeof value === 'object' && value !== null) {
    return Array.isArray(value) ? 'a list' : `an object (${value.constructor?.name ?? 'plain'})`;
  }
  return typeof value === 'function' ? 'a function' : String(value);
}
