import type { Clock } from '@/common/base/clock';
import type { LogRecord } from './log-line';

const PROBLEMS_MAX = 40;
const FOLLOWED_MAX = 1_000;
/** A follower that has not polled for this long is gone. */
const FOLLOW_MS = 60_000;
const ALL_PARTS = '';

export interface FollowedLog {
  readonly records: readonly LogRecord[];
  /** Pass this to the next call. */
  readonly cursor: number;
  /** Records that left the buffer before this call. */
  readonly dropped: number;
}

/** Recent log records in memory: warnings and errors always, all levels while they are followed. */
export class LogTap {
  readonly #clock: Clock;
  readonly #parts = new Set<string>();
  readonly #problems: LogRecord[] = [];
  readonly #followedUntilMs = new Map<string, number>();
  #followed: LogRecord[] = [];
  #cursor = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  register(part: string): void {
    this.#parts.add(part);
  }

  parts(): string[] {
    return [...this.#parts].sort();
  }

  problems(): readonly LogRecord[] {
    return this.#problems;
  }

  isFollowed(part: string): boolean {
    if (this.#followedUntilMs.size === 0) return false;
    for (const [name, untilMs] of this.#followedUntilMs) {
      if (untilMs < this.#clock.nowMs()) this.#followedUntilMs.delete(name);
    }
    if (this.#followedUntilMs.size === 0) this.#followed = [];
    return this.#followedUntilMs.has(part) || this.#followedUntilMs.has(ALL_PARTS);
  }

  add(record: LogRecord): void {
    if (record.level === 'warn' || record.level === 'error') {
      if (this.#problems.push(record) > PROBLEMS_MAX) this.#problems.shift();
    }
    if (!this.isFollowed(record.part)) return;
    this.#cursor += 1;
    if (this.#followed.push(record) > FOLLOWED_MAX) this.#followed.shift();
  }

  /**
   * @param part empty for all parts
   * @param cursor of the previous call; without one, following starts now
   */
  follow(part: string, cursor = this.#cursor): FollowedLog {
    this.#followedUntilMs.set(part, this.#clock.nowMs() + FOLLOW_MS);
    const count = Math.max(0, this.#cursor - cursor);
    const available = Math.min(count, this.#followed.length);
    return {
      records: this.#followed
        .slice(this.#followed.length - available)
        .filter((record) => part === ALL_PARTS || record.part === part),
      cursor: this.#cursor,
      dropped: count - available,
    };
  }
}
