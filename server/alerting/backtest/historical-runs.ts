import { setImmediate as othersFirst } from 'node:timers/promises';
import type { BacktestRun } from '@/common/alerting/engine/backtest-check';
import { rankOf } from '@/common/base/check-counts';
import type { Cancel, Clock } from '@/common/base/clock';
import { seededRandom } from '@/common/base/random';
import { CollectedTree } from '@/common/expression/collected-tree';
import type { EvaluationContext } from '@/common/expression/frame';
import type { Path } from '@/common/expression/path';
import { createRegex } from '@/common/expression/re2-regex';
import { type RootScope, scopeOf } from '@/common/expression/scope';
import { Missing, type Value } from '@/common/expression/values';
import { type CheckEvaluation, evaluateCheck } from '@/common/monitoring/evaluate-check';
import { itemScope, listedItems } from '@/common/monitoring/listed-items';
import type { CandidateCheck } from './candidate-check';
import type { HistoricalSeries, HistoricalValues } from './historical-values';

/** As on the agent, data is stale after this many intervals, subject to a minimum duration. */
const STALE_INTERVALS = 5;
const STALE_MS_MIN = 60_000;
/** A run continues across one or two missing results. */
const GAP_INTERVALS = 3;
/** Evaluations between yields to the event loop. */
const AT_ONCE = 1_000;

const REGEX = createRegex();

/** Evaluates a check at each interval against stored values. Missing data gives no result. */
export async function findHistoricalRuns(
  check: CandidateCheck,
  { series, coversMs }: HistoricalValues,
  intervalMs: number,
): Promise<readonly BacktestRun[]> {
  const past = new HistoricalEvaluation(check, series, coversMs);
  const [leader] = [...series].sort((one, other) => other.times.length - one.times.length);
  const runs: BacktestRun[] = [];
  let dueMs = Number.NEGATIVE_INFINITY;
  let turns = 0;
  for (const atMs of leader?.times ?? []) {
    // Collector timing varies, and a check runs immediately after its collectors.
    if (atMs < dueMs) continue;
    dueMs = atMs + intervalMs * 0.9;
    turns += 1;
    if (turns % AT_ONCE === 0) await othersFirst();
    const { state, holds } = past.evaluate(atMs);
    if (state === 'unknown') continue;
    const lastMs = Math.max(atMs, atMs + coversMs - intervalMs);
    join(runs, { state, holds, firstMs: atMs, lastMs }, GAP_INTERVALS * intervalMs);
  }
  return runs;
}

/** Merges consecutive equal results. */
function join(runs: BacktestRun[], run: BacktestRun, gapMs: number): void {
  const before = runs.at(-1);
  const goesOn =
    before?.state === run.state &&
    before.holds === run.holds &&
    run.firstMs - before.lastMs <= gapMs;
  if (goesOn) runs[runs.length - 1] = { ...before, lastMs: run.lastMs };
  else runs.push(run);
}

/** Evaluates a check at successive timestamps. */
class HistoricalEvaluation {
  readonly #check: CandidateCheck;
  readonly #values: HistoricalCollectors;
  readonly #clock = new HistoricalClock();
  readonly #random = seededRandom(1);
  #last: CheckEvaluation | undefined;

  constructor(check: CandidateCheck, series: readonly HistoricalSeries[], coversMs: number) {
    this.#check = check;
    this.#values = new HistoricalCollectors(series.map((one) => new Cursor(one, coversMs)));
  }

  evaluate(atMs: number): CheckEvaluation {
    const isChanged = this.#values.moveTo(atMs);
    if (this.#last !== undefined && !isChanged && !this.#clock.isRead) return this.#last;
    this.#clock.atMs = atMs;
    this.#last = this.#worst();
    return this.#last;
  }

  #worst(): CheckEvaluation {
    const { programs, list } = this.#check;
    if (list === null) return evaluateCheck(programs, this.#surroundings);
    const items = listedItems(this.#values.lookup(list));
    const results = (items instanceof Missing ? [] : items)
      .map((item) =>
        evaluateCheck(programs, (variables) => this.#surroundings(variables, itemScope(item))),
      )
      .sort((a, b) => rankOf(a.state) - rankOf(b.state));
    return {
      ...(results.at(0) ?? { state: 'unknown', output: '' }),
      holds: results.some(({ holds }) => holds),
    };
  }

  readonly #surroundings = (variables: RootScope, item?: RootScope): EvaluationContext => {
    const { parameters } = this.#check;
    const scope = scopeOf({
      parameters,
      variables,
      ...(item && { item }),
      collector: this.#values,
    });
    return { clock: this.#clock, random: this.#random, regex: REGEX, scope };
  };
}

/** Resolves `{{collector.NAME.…}}` at a historical time. */
class HistoricalCollectors implements RootScope {
  readonly #cursors: ReadonlyMap<string, Cursor>;
  readonly #trees = new Map<string, CollectedTree>();

  constructor(cursors: readonly Cursor[]) {
    this.#cursors = new Map(cursors.map((cursor) => [cursor.series.path, cursor]));
  }

  /** @returns whether any value changed */
  moveTo(atMs: number): boolean {
    let isChanged = false;
    for (const cursor of this.#cursors.values()) isChanged = cursor.moveTo(atMs) || isChanged;
    if (isChanged) this.#trees.clear();
    return isChanged;
  }

  lookup(path: Path): Value {
    const number = this.#cursors.get(path.below)?.value;
    if (number !== undefined) return number;
    const [name = ''] = path.segments;
    const tree = this.#trees.get(name) ?? this.#treeOf(name);
    this.#trees.set(name, tree);
    return tree.lookup(path);
  }

  origin(): undefined {
    return undefined;
  }

  #treeOf(name: string): CollectedTree {
    const samples = [...this.#cursors.values()].flatMap(({ series, value }) =>
      value !== undefined && series.path.startsWith(`${name}.`) ? [{ series, value }] : [],
    );
    return new CollectedTree(name, { samples, facts: null });
  }
}

/** Records whether the time was read, in which case equal inputs can give different results. */
class HistoricalClock implements Clock {
  atMs = 0;
  isRead = false;

  nowMs(): number {
    return this.wallMs();
  }

  wallMs(): number {
    this.isRead = true;
    return this.atMs;
  }

  after(): Cancel {
    return () => undefined;
  }
}

/** Iterates a series, tracking the latest value that an agent would not consider stale. */
class Cursor {
  readonly series: HistoricalSeries;
  readonly #staleMs: number;
  #at = -1;
  value: number | undefined;

  constructor(series: HistoricalSeries, coversMs: number) {
    this.series = series;
    const gapMs = Math.max(coversMs, usualGap(series.times));
    this.#staleMs = Math.max(STALE_MS_MIN, STALE_INTERVALS * gapMs);
  }

  /** @returns whether the value changed */
  moveTo(atMs: number): boolean {
    const { times, values } = this.series;
    while ((times[this.#at + 1] ?? Number.POSITIVE_INFINITY) <= atMs) this.#at += 1;
    const ageMs = atMs - (times[this.#at] ?? Number.NEGATIVE_INFINITY);
    const value = ageMs > this.#staleMs ? undefined : values[this.#at];
    const isChanged = value !== this.value;
    this.value = value;
    return isChanged;
  }
}

/** The median interval between the first samples. */
function usualGap(times: Float64Array): number {
  const gaps = times.slice(1, 100).map((atMs, index) => atMs - (times[index] ?? atMs));
  return gaps.sort()[gaps.length >> 1] ?? 0;
}
