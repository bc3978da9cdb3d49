import { QueryError } from '../graphite/query-error';
import type { LabelledSeries } from './query-source';
import type { Spend } from './vector';

/** Values that one query may hold in its intermediate results. */
const VALUES_MAX = 10_000_000;
/** Work is counted in visits of a sample. Decoding one, or producing a value, costs more. */
export const VALUE_WORK = 8;
/** About ten seconds of CPU, for a query that lets other work run meanwhile. */
const WORK_MAX = 1_600_000_000;
const BLOCKING_WORK_MAX = 160_000_000;
/** About ten milliseconds. */
const TURN_WORK = 2_000_000;

export const APPROXIMATE =
  'The result is approximate: hourly rollups replace raw samples that have expired or are too many.';

export interface QueryOptions {
  /** Lets other work run. It cancels the query by rejecting. */
  readonly pause?: (() => Promise<void>) | undefined;
  /** Narrows the series that each selector finds. */
  readonly filter?: ((series: LabelledSeries) => boolean) | undefined;
  /** Collects the reasons why the result is approximate or incomplete. */
  readonly warnings?: Set<string> | undefined;
}

/** Limits the memory and CPU of one query by the work that it really does. */
export class QueryBudget {
  readonly #pause: QueryOptions['pause'];
  #values = 0;
  #work = 0;
  #turnEnd = TURN_WORK;

  constructor({ pause }: QueryOptions) {
    this.#pause = pause;
  }

  readonly spend: Spend = (values) => {
    this.#values += values;
    this.#work += values * VALUE_WORK;
    if (this.#values > VALUES_MAX) throw tooExpensive();
  };

  /** The work until the turn is over. */
  get workLeft(): number {
    return this.#turnEnd - this.#work;
  }

  /** @returns whether the caller should `rest` */
  work(amount: number): boolean {
    this.#work += amount;
    return this.#work >= this.#turnEnd;
  }

  /** @throws {QueryError} beyond the limit */
  async rest(): Promise<void> {
    if (this.#work > (this.#pause === undefined ? BLOCKING_WORK_MAX : WORK_MAX))
      throw tooExpensive();
    this.#turnEnd = this.#work + TURN_WORK;
    await this.#pause?.();
  }
}

function tooExpensive(): QueryError {
  return new QueryError(
    'Query is too expensive: use fewer metrics, a shorter time range or a larger step',
  );
}
