import type { Host } from '@/agent/collectors/host';
import { MINUTE_MS } from '@/common/base/duration';
import { perHost } from '../linux/per-host';

export interface RequestCounts {
  readonly requests: number;
  readonly successes: number;
}

interface Bucket extends RequestCounts {
  readonly spanMs: number;
}

const BUCKETS = 5;
/** Runs come slightly early at times. */
const BUCKET_MS = MINUTE_MS - 5_000;
const EMPTY: Bucket = { requests: 0, successes: 0, spanMs: 0 };

/** A redirect is no success, because a loop consists of them. */
export function isSuccess(status: number): boolean {
  return (status >= 100 && status < 300) || status === 304;
}

/** The requests of one source in the last five complete minutes. */
export class RequestRate {
  #buckets: readonly Bucket[] = [];
  #open = EMPTY;
  #atMs: number | undefined;

  /** The first counts are ignored, because they include the time that the agent was stopped. */
  add(counts: RequestCounts, nowMs: number): void {
    if (this.#atMs !== undefined)
      this.#open = sum(this.#open, { ...counts, spanMs: nowMs - this.#atMs });
    this.#atMs = nowMs;
    if (this.#open.spanMs < BUCKET_MS) return;
    this.#buckets = [...this.#buckets, this.#open].slice(-BUCKETS);
    this.#open = EMPTY;
  }

  /** @returns `undefined` in the first minute */
  perMinute(): RequestCounts | undefined {
    const { requests, successes, spanMs } = this.#buckets.reduce(sum, EMPTY);
    const minutes = spanMs / MINUTE_MS;
    return spanMs > 0
      ? { requests: requests / minutes, successes: successes / minutes }
      : undefined;
  }
}

function sum(one: Bucket, other: Bucket): Bucket {
  return {
    requests: one.requests + other.requests,
    successes: one.successes + other.successes,
    spanMs: one.spanMs + other.spanMs,
  };
}

/** By source. */
export const requestRates = perHost(() => new Map<string, RequestRate>());

export function countRequests(host: Host, source: string, counts: RequestCounts): void {
  const rate = requestRates(host).get(source) ?? new RequestRate();
  requestRates(host).set(source, rate);
  rate.add(counts, host.nowMs());
}
