import type { SavedAlerts } from './alert-effects';

/** For smaller backward steps, wait for the clock to catch up. */
const STEP_MS_MIN = 1_000;

/** Prevents a backward wall clock step from delaying notifications. */
export class EngineClock {
  #nowMs: number;

  constructor(saved: SavedAlerts | undefined) {
    this.#nowMs = latestOf(saved);
  }

  /**
   * @param shift called with the size of a backward step, to adjust stored timestamps
   * @returns the current time, which decreases only on such a step
   */
  read(wallMs: number, shift: (byMs: number) => void): number {
    const backMs = this.#nowMs - wallMs;
    if (backMs >= STEP_MS_MIN) shift(backMs);
    else if (backMs > 0) return this.#nowMs;
    this.#nowMs = wallMs;
    return wallMs;
  }
}

/** The latest timestamp in the saved state. */
function latestOf(saved: SavedAlerts | undefined): number {
  let latestMs = 0;
  for (const { joinedMs, closedMs, waitingMs, subjects } of saved?.incidents ?? []) {
    latestMs = Math.max(latestMs, joinedMs, closedMs ?? 0, waitingMs ?? 0);
    for (const { changedMs } of subjects) latestMs = Math.max(latestMs, changedMs);
  }
  for (const { lastMs } of saved?.told ?? []) latestMs = Math.max(latestMs, lastMs);
  for (const { sentMs } of saved?.channels ?? []) latestMs = Math.max(latestMs, sentMs.at(-1) ?? 0);
  return latestMs;
}
