import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { PrometheusService } from '@/server/metrics/prometheus/prometheus-service';

/** Longer failures are reported, because the other rules of the group wait meanwhile. */
const RETRY_FOR_MS = 30_000;

type Queries = Pick<PrometheusService, 'query'>;

/** Notices queries that could not read the sample store, so that a brief failure changes no alert. */
export class ReadRetries implements Queries {
  readonly #queries: Queries;
  readonly #clock: Clock;
  readonly #failingSinceMs = new Map<string, number>();
  #hasFailed = false;

  constructor(queries: Queries, clock: Clock) {
    this.#queries = queries;
    this.#clock = clock;
  }

  readonly query: Queries['query'] = (text, steps) =>
    this.#queries.query(text, steps).catch((error: unknown) => {
      this.#hasFailed ||= AppError.is(error) && error.code === 'UNREACHABLE';
      throw error;
    });

  /**
   * Whether to repeat the queries since the last call.
   * @param key identifies the work that they belong to
   */
  shouldRetry(key: string): boolean {
    const nowMs = this.#clock.nowMs();
    const sinceMs = this.#failingSinceMs.get(key) ?? nowMs;
    const hasFailed = this.#hasFailed;
    this.#hasFailed = false;
    if (hasFailed) this.#failingSinceMs.set(key, sinceMs);
    else this.#failingSinceMs.delete(key);
    return hasFailed && nowMs - sinceMs < RETRY_FOR_MS;
  }

  /** Forgets the failures that an outage explains. */
  reset(): void {
    this.#hasFailed = false;
    this.#failingSinceMs.clear();
  }
}
