import { existsSync, readFileSync } from 'node:fs';
import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import { writeFileAtomic } from '@/common/node/atomic-file';

const REQUESTS_MAX = 2_000;

const stored = z.object({
  /** Requests that expire at or before this time were pruned, and stay refused if the clock goes back. */
  prunedUntilMs: z.number(),
  expiryById: z.record(z.string(), z.number()),
});

/** The requests that this node has started, on disk, so that each runs at most once. */
export class ReplayStore {
  readonly #path: string;
  #state: z.infer<typeof stored> = { prunedUntilMs: 0, expiryById: {} };

  /** @throws {AppError} INVALID if the file is damaged */
  constructor(path: string) {
    this.#path = path;
    if (!existsSync(path)) return;
    const read = stored.safeParse(parseJson(readFileSync(path, 'utf8')));
    if (!read.success) {
      const fix = 'Wait five minutes for earlier requests to expire, then delete it';
      throw new AppError('INVALID', `${path} is damaged. ${fix}.`);
    }
    this.#state = read.data;
  }

  /**
   * Records the request durably.
   * @returns false if it was started before
   * @throws if it cannot be checked or recorded; the request must not run
   */
  claim(id: string, expiresMs: number, nowMs: number): boolean {
    const { prunedUntilMs, expiryById } = this.#state;
    if (Object.hasOwn(expiryById, id)) return false;
    if (expiresMs <= prunedUntilMs) {
      const fix = `If the clock was wrong, wait five minutes, delete ${this.#path} and restart the agent`;
      const reason = "The request was already used, or this node's clock went back";
      throw new AppError('FORBIDDEN', `${reason}. ${fix}.`);
    }
    const entries = Object.entries(expiryById);
    const valid = entries.filter(([, ms]) => ms >= nowMs);
    if (valid.length >= REQUESTS_MAX) throw new AppError('BUSY', 'Too many recent requests.');
    const expired = entries.map(([, ms]) => ms).filter((ms) => ms < nowMs);
    const state = {
      prunedUntilMs: Math.max(prunedUntilMs, ...expired),
      expiryById: Object.fromEntries([...valid, [id, expiresMs]]),
    };
    writeFileAtomic(this.#path, JSON.stringify(state));
    this.#state = state;
    return true;
  }
}
