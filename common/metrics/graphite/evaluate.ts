import { nearest } from '@/common/base/nearest';
import { bindArguments, type GivenArgument } from './bind-arguments';
import type { QueryRange } from './define-function';
import { FUNCTION_NAMES, functionCalled } from './function-table';
import type { Call, Expression } from './parse-target';
import { QueryError } from './query-error';
import { BY_TAG } from './tag-expression';
import type { TimeSeries } from './time-series';

/** Fetches the full range of each matching metric, sorted by name. */
export type Fetch = (pattern: string, range: QueryRange) => Promise<readonly TimeSeries[]>;

/** Values that one request may process: about a second's work. */
const VALUES_MAX = 10_000_000;

/** Evaluates a request's targets with a shared fetch cache and budget. */
export class Evaluation {
  readonly #fetch: Fetch;
  readonly #fetched = new Map<string, Promise<readonly TimeSeries[]>>();
  #spent = 0;

  constructor(fetch: Fetch) {
    this.#fetch = fetch;
  }

  /** @throws {QueryError} for unsupported input, with its position */
  async evaluate(expression: Expression, range: QueryRange): Promise<readonly TimeSeries[]> {
    if (expression.kind === 'call') return this.#call(expression, range);
    if (expression.kind === 'literal') throw new QueryError('Expected metrics', expression.at);
    const { pattern, at } = expression;
    const key = `${range.fromSeconds} ${range.untilSeconds} ${range.windowSeconds ?? 0} ${pattern}`;
    const found = this.#fetched.get(key) ?? this.#fetch(pattern, range);
    this.#fetched.set(key, found);
    return located(at, () => found);
  }

  async #call(call: Call, range: QueryRange): Promise<readonly TimeSeries[]> {
    const { name, at } = call;
    const definition = functionCalled(name);
    if (definition === undefined) throw unknownFunction(name, at);
    if (name === 'seriesByTag') return this.evaluate(asPattern(call), range);
    const given: GivenArgument[] = [];
    for (const { name: parameter, value } of call.arguments) {
      const found = value.kind === 'literal' ? value.value : await this.evaluate(value, range);
      given.push({ name: parameter, value: found, at: value.at });
      if (Array.isArray(found)) this.#spend(sizeOf(found));
    }
    const bound = bindArguments(definition, given, at);
    const [first] = call.arguments;
    return located(at, () =>
      definition.apply(bound, {
        range,
        again: async (other) => (first === undefined ? [] : this.evaluate(first.value, other)),
        spend: (values) => this.#spend(values),
      }),
    );
  }

  #spend(values: number): void {
    this.#spent += values;
    if (this.#spent <= VALUES_MAX) return;
    throw new QueryError('Query is too expensive: request fewer metrics or a shorter time range');
  }
}

/** `seriesByTag("a=b", "c=d")` selects metrics, like a wildcard pattern. */
function asPattern(call: Call): Expression {
  const texts = call.arguments.map(({ value }) => {
    if (value.kind === 'literal' && typeof value.value === 'string') return value.value;
    throw new QueryError('Expected a string such as "name=cpustats_user"', value.at);
  });
  const quoted = texts.map((text) => (text.includes("'") ? `"${text}"` : `'${text}'`));
  return { kind: 'pattern', pattern: `${BY_TAG}${quoted.join(', ')})`, at: call.at };
}

function sizeOf(list: readonly TimeSeries[]): number {
  return list.reduce((total, { values }) => total + values.length, 0);
}

/** Adds this position to errors that have none. */
async function located<Result>(at: number, work: () => Result | Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof QueryError) || error.at !== undefined) throw error;
    throw new QueryError(error.message, at);
  }
}

function unknownFunction(name: string, at: number): QueryError {
  const near = nearest(name, FUNCTION_NAMES);
  const hint = near === undefined ? '' : `; try ${near}`;
  return new QueryError(`Unknown function ${name}${hint}`, at);
}
