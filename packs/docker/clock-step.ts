import type { EngineHistory } from './container-tracker';

/** Smaller differences come from reading two clocks. */
const STEP_MS_MIN = 1_000;

/**
 * Moves the remembered times along with a step of the wall clock. They cannot use the steady time,
 * because the engine dates its events by the wall clock. `startedMs` stays, to match the engine's.
 */
export function followClockStep(history: EngineHistory, byMs: number): void {
  if (Math.abs(byMs) < STEP_MS_MIN) return;
  const moved = (atMs: number | undefined): number | undefined => atMs && atMs + byMs;
  // The engine keeps the old times of its containers' exits.
  history.sinceMs += Math.min(0, byMs);
  for (const record of Object.values(history.records)) {
    record.stateMs = moved(record.stateMs);
    record.runningMs = moved(record.runningMs);
    record.signalMs = moved(record.signalMs);
    record.crashes = record.crashes.map((crash) => ({ ...crash, atMs: crash.atMs + byMs }));
  }
  for (const failure of Object.values(history.healthFailures ?? {})) {
    failure.atMs += byMs;
    if (failure.repairedMs !== undefined) failure.repairedMs += byMs;
  }
}
