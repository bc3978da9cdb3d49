import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '@/common/base/clock';
import {
  advanceRetentionTime,
  type RetentionTime,
  retentionTime,
  retentionTimeAt,
} from '@/common/base/retention-time';
import { writeFileAtomic } from '@/common/node/atomic-file';

const SAVE_INTERVAL_MS = 600_000;

/** The time by which the data in a directory expires. A wrong wall clock does not advance it. */
export class RetentionClock {
  readonly #path: string;
  readonly #clock: Clock;
  #time: RetentionTime | undefined;
  #advancedMs: number;
  #savedMs = Number.NEGATIVE_INFINITY;

  constructor(directory: string, clock: Clock) {
    this.#path = join(directory, 'retention-time');
    this.#clock = clock;
    this.#advancedMs = clock.nowMs();
  }

  /** @param newestMs the time of the newest record, to start from if no state is stored */
  read(newestMs: number | undefined): number {
    const [nowMs, wallMs] = [this.#clock.nowMs(), this.#clock.wallMs()];
    const runningMs = nowMs - this.#advancedMs;
    const before = this.#time ?? this.#load() ?? retentionTimeAt(newestMs ?? wallMs - runningMs);
    this.#time = advanceRetentionTime(before, wallMs, runningMs);
    this.#advancedMs = nowMs;
    if (nowMs - this.#savedMs >= SAVE_INTERVAL_MS) this.#save(nowMs);
    return Math.min(wallMs, this.#time.trustedMs);
  }

  #load(): RetentionTime | undefined {
    try {
      return retentionTime.parse(JSON.parse(readFileSync(this.#path, 'utf8')));
    } catch {
      return undefined;
    }
  }

  #save(nowMs: number): void {
    this.#savedMs = nowMs;
    try {
      writeFileAtomic(this.#path, JSON.stringify(this.#time));
    } catch {
      // An outdated state only delays expiry, and the store reports its own disk errors.
    }
  }
}
