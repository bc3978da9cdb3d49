import type { SavedAlerts } from './alert-effects';

/** Smaller steps back are waited out. */
const STEP_MS_MIN = 1_000;

/** A wall clock that somebody sets back must not make anybody wait until it is late again. */
export class EngineClock {
  #nowMs: number;

  constructor(saved: SavedAlerts | undefined) {
    this.#nowMs = latestOf(saved);
  }

  /**
   * @param shift called when the clock was set back, with how much: times that were taken by it go with it
   * @returns what time it is; never earlier than at the last call, but for such a step
   */
  read(wallMs: number, shift: (byMs: number) => void): number {
    const backMs = this.#nowMs - wallMs;
    if (backMs >= STEP_MS_MIN) shift(backMs);
    else if (backMs > 0) return this.#nowMs;
    this.#nowMs = wallMs;
    return wallMs;
  }
}

/** The last moment that an earlier engine wrote of. */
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
