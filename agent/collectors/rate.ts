/** Remembers the counters of one collector from one run to the next. */
export interface Rates {
  /** Starts a run at monotonic time `nowMs`. Drops counters that the previous run did not use. */
  begin(nowMs: number): void;
  /**
   * The per-second rate of `counter` since the previous run. `undefined` if that run lacked `key`,
   * the counter was reset (a restart or a replaced device), or no time has passed.
   */
  rate(key: string, counter: number): number | undefined;
}

/** Keeps only two runs, so a removed device's state is freed by the second run. */
export function createRates(): Rates {
  let before = new Map<string, number>();
  let seen = new Map<string, number>();
  let beganMs: number | undefined;
  let elapsedSeconds = 0;

  return {
    begin(nowMs) {
      elapsedSeconds = beganMs === undefined ? 0 : (nowMs - beganMs) / 1_000;
      beganMs = nowMs;
      const spent = before;
      before = seen;
      spent.clear();
      seen = spent;
    },

    rate(key, counter) {
      if (!Number.isFinite(counter)) return undefined;
      seen.set(key, counter);
      const earlier = before.get(key);
      if (earlier === undefined || counter < earlier || elapsedSeconds <= 0) return undefined;
      return (counter - earlier) / elapsedSeconds;
    },
  };
}
