import { z } from 'zod';
import { HOUR_MS } from '@/common/base/duration';

const batch = z.object({
  atMs: z.number(),
  requests: z.number(),
  errors: z.number(),
  /** Requests after its last error. */
  successes: z.number(),
});

/** Newest first. */
export const recentResponses = z.array(batch);

/** The responses that one run found. */
export type ResponseBatch = z.output<typeof batch>;

const SAMPLE_REQUESTS = 100;
/** Errors have ended after enough successes for this many more at their former rate. */
const ABSENT_ERRORS = 10;

/**
 * Keeps the last 100 requests within an hour, or the whole of a larger batch. Only requests
 * displace requests, so errors remain when traffic stops.
 */
export function withBatch(before: readonly ResponseBatch[], added: ResponseBatch): ResponseBatch[] {
  if (added.requests === 0) return withoutEndedErrors(before);
  const kept = [added];
  let room = SAMPLE_REQUESTS - added.requests;
  for (const older of before) {
    if (room <= 0 || added.atMs - older.atMs > HOUR_MS) break;
    const requests = Math.min(room, older.requests);
    const successes = Math.min(requests, older.successes);
    const share = (requests - successes) / Math.max(1, older.requests - older.successes);
    kept.push({ atMs: older.atMs, requests, successes, errors: older.errors * share });
    room -= requests;
  }
  return added.errors > 0 ? kept : withoutEndedErrors(kept);
}

function withoutEndedErrors(batches: readonly ResponseBatch[]): ResponseBatch[] {
  const at = batches.findIndex(({ errors }) => errors > 0);
  const last = batches[at];
  if (last === undefined) return [...batches];
  const since = [...batches.slice(0, at), { ...last, requests: last.successes, errors: 0 }];
  const during = totalOf(batches.slice(at, batches.findLastIndex(({ errors }) => errors > 0) + 1));
  const rate = during.errors / (during.requests - last.successes);
  // A single error has no rate yet, and may be the first of many.
  return during.errors > 1 && totalOf(since).requests * rate >= ABSENT_ERRORS
    ? since
    : [...batches];
}

export function totalOf(batches: readonly ResponseBatch[]): { requests: number; errors: number } {
  return {
    requests: batches.reduce((sum, { requests }) => sum + requests, 0),
    errors: Math.round(batches.reduce((sum, { errors }) => sum + errors, 0)),
  };
}
