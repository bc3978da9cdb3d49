import { QueryFault } from '../graphite/query-fault';
import type { Samples } from '../series/samples';
import { aggregateVector } from './aggregate-vector';
import { operate } from './operate';
import { latest, RANGE_FUNCTIONS, type RangeFunction, slide } from './range-functions';
import type { Aggregation, Call, Expression, Matcher, Selector } from './syntax';
import { VALUE_FUNCTIONS } from './value-functions';
import { type Column, type Labels, type Outcome, vectorOf, withoutName } from './vector';

/** A sample counts for five minutes, unless a newer one comes. */
const LOOK_BACK_MS = 300_000;

/** Samples and values that one query may go through: about a second's work. */
const WORK_MAX = 10_000_000;

/** The moments at which a query is worked out. */
export interface Steps {
  readonly startMs: number;
  readonly stepMs: number;
  readonly count: number;
}

export interface LabelledSamples {
  readonly labels: Labels;
  readonly samples: Samples;
}

/**
 * Gives the series whose labels match, with their samples in [fromMs, toMs] and perhaps others around them;
 * those of a series hold until the next is taken.
 */
export type Select = (
  matchers: readonly Matcher[],
  fromMs: number,
  toMs: number,
) => Promise<Iterable<LabelledSamples>>;

/** Works out queries at steps, each as Prometheus does at that moment. */
export class QueryEvaluation {
  readonly #select: Select;
  readonly #steps: Steps;
  readonly #times: readonly number[];
  #work = 0;

  constructor(select: Select, steps: Steps) {
    this.#select = select;
    this.#steps = steps;
    const { startMs, stepMs, count } = steps;
    this.#times = Array.from({ length: count }, (_, step) => startMs + step * stepMs);
  }

  /** @throws {QueryFault} for what is not supported, with its place */
  async evaluate(expression: Expression): Promise<Outcome> {
    try {
      return await this.#evaluate(expression);
    } catch (error) {
      if (!(error instanceof QueryFault) || error.at !== undefined) throw error;
      throw new QueryFault(error.message, expression.at);
    }
  }

  async #evaluate(expression: Expression): Promise<Outcome> {
    switch (expression.kind) {
      case 'number':
        return this.#constant(expression.value);
      case 'selector':
        return this.#latest(expression);
      case 'call':
        return this.#call(expression);
      case 'aggregation':
        return this.#aggregation(expression);
      case 'operation': {
        const left = await this.evaluate(expression.left);
        return operate(expression, left, await this.evaluate(expression.right));
      }
    }
  }

  #constant(value: number): Outcome {
    return { kind: 'scalar', values: this.#times.map(() => value) };
  }

  async #latest(selector: Selector): Promise<Outcome> {
    if (selector.rangeMs !== undefined) {
      throw new QueryFault('Expected a function such as rate(…) around a range', selector.at);
    }
    return vectorOf(await this.#windows(selector, LOOK_BACK_MS, latest));
  }

  async #windows(
    { matchers, offsetMs }: Selector,
    rangeMs: number,
    make: RangeFunction,
  ): Promise<{ labels: Labels; values: Column }[]> {
    const { startMs, stepMs, count } = this.#steps;
    const fromMs = startMs - offsetMs - rangeMs;
    const toMs = startMs - offsetMs + stepMs * (count - 1);
    const found = await this.#select(matchers, fromMs, toMs);
    const made: { labels: Labels; values: Column }[] = [];
    for (const { labels, samples } of found) {
      made.push({ labels, values: this.#column(samples, { offsetMs, rangeMs }, make) });
    }
    return made;
  }

  #column(
    { times, values }: Samples,
    { offsetMs, rangeMs }: { readonly offsetMs: number; readonly rangeMs: number },
    make: RangeFunction,
  ): Column {
    const column: (number | undefined)[] = [];
    // One for all steps: a thousand series would leave more garbage than they have samples.
    const window = { times, values, begin: 0, end: 0, startMs: 0, endMs: 0 };
    for (const time of this.#times) {
      slide(window, time - offsetMs - rangeMs, time - offsetMs);
      const length = window.end - window.begin;
      // Going through a window costs little for each sample.
      this.#spend(1 + length / 16);
      column.push(length === 0 ? undefined : make(window));
    }
    return column;
  }

  async #call({ name, arguments: given, at }: Call): Promise<Outcome> {
    const overRange = Object.hasOwn(RANGE_FUNCTIONS, name) ? RANGE_FUNCTIONS[name] : undefined;
    const [first, ...others] = given;
    if (overRange !== undefined) {
      if (first?.kind !== 'selector' || first.rangeMs === undefined || others.length > 0) {
        throw new QueryFault(`${name}: expected a metric with a range, such as metric[5m]`, at);
      }
      const made = await this.#windows(first, first.rangeMs, overRange);
      const keep = name === 'last_over_time';
      return vectorOf(
        made.map(({ labels, values }) => ({ labels: keep ? labels : withoutName(labels), values })),
      );
    }
    if (name === 'time' && first === undefined) {
      return { kind: 'scalar', values: this.#times.map((time) => time / 1_000) };
    }
    if (first === undefined) throw new QueryFault(`${name}() is not supported`, at);
    const found = await this.evaluate(first);
    if (name === 'vector' && found.kind === 'scalar') {
      return vectorOf([{ labels: {}, values: found.values }]);
    }
    if (name === 'scalar' && found.kind === 'vector') return this.#asScalar(found.series);
    return this.#eachValue({ name, at }, found, others);
  }

  /** The value of the one series there is, else NaN. */
  #asScalar(series: readonly { readonly values: Column }[]): Outcome {
    const values = this.#times.map((_, step) => {
      const known = series.map((one) => one.values[step]).filter((value) => value !== undefined);
      return known.length === 1 ? (known[0] as number) : Number.NaN;
    });
    return { kind: 'scalar', values };
  }

  async #eachValue(
    { name, at }: Pick<Call, 'name' | 'at'>,
    found: Outcome,
    others: readonly Expression[],
  ): Promise<Outcome> {
    const known = Object.hasOwn(VALUE_FUNCTIONS, name) ? VALUE_FUNCTIONS[name] : undefined;
    if (known === undefined) throw new QueryFault(`${name} is not supported`, at);
    const [min, max] = known.parameters;
    if (found.kind !== 'vector' || others.length < min || others.length > max) {
      throw new QueryFault(`${name}: expected a metric and ${min} to ${max} numbers`, at);
    }
    const numbers: (readonly number[])[] = [];
    for (const other of others) numbers.push(await this.#numbers(other));
    return vectorOf(
      found.series.map(({ labels, values }) => ({
        labels: withoutName(labels),
        values: values.map((value, step) =>
          value === undefined
            ? undefined
            : known.apply(value, ...numbers.map((column) => column[step] as number)),
        ),
      })),
    );
  }

  async #aggregation({ name, parameter, of, by, at }: Aggregation): Promise<Outcome> {
    const counts = parameter && (await this.#numbers(parameter));
    const found = await this.evaluate(of);
    if (found.kind !== 'vector') throw new QueryFault(`${name}: expected metrics`, at);
    this.#spend(found.series.length * this.#times.length);
    return aggregateVector(found.series, { name, by, counts, at });
  }

  async #numbers(expression: Expression): Promise<readonly number[]> {
    const found = await this.evaluate(expression);
    if (found.kind === 'scalar') return found.values;
    throw new QueryFault('Expected a number', expression.at);
  }

  #spend(values: number): void {
    this.#work += values;
    if (this.#work <= WORK_MAX) return;
    throw new QueryFault(
      'This is too much work: ask for fewer metrics, a shorter time or wider steps',
    );
  }
}
