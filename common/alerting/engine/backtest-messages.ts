import type { Condition } from '../alert';
import { AlertEngine } from './alert-engine';
import type { AlertSettings } from './alert-settings';

/** Limit on engine steps, so that a simulation always ends. */
const STEPS_MAX = 50_000;

/**
 * Counts each channel's notifications using the production engine.
 * @param conditions of all subjects, oldest first
 * @param endMs end of the simulation, since reminders and recoveries follow the last change
 * @returns counts by channel ID; null if there are too many to count
 */
export function countMessages(
  conditions: readonly Condition[],
  settings: AlertSettings,
  endMs: number,
): ReadonlyMap<string, number> | null {
  const engine = new AlertEngine({ settings });
  const sent = new Map<string, number>();
  let steps = 0;
  const advance = (atMs: number) => {
    steps += 1;
    for (const { channelId } of engine.advance(atMs).messages) {
      sent.set(channelId, (sent.get(channelId) ?? 0) + 1);
    }
  };
  const passTo = (untilMs: number) => {
    for (let dueMs = engine.nextMs; dueMs !== null && dueMs < untilMs; dueMs = engine.nextMs) {
      if (steps >= STEPS_MAX) return;
      advance(dueMs);
    }
  };
  for (const condition of conditions) {
    passTo(condition.sinceMs);
    engine.observe([condition], condition.sinceMs);
    if (steps >= STEPS_MAX) return null;
  }
  passTo(endMs);
  return steps >= STEPS_MAX ? null : sent;
}
