import type { Condition } from '../alert';
import { AlertEngine } from './alert-engine';
import type { AlertSettings } from './alert-settings';

/** An engine takes so many steps at most: what goes on for ever is counted no further. */
const STEPS_MAX = 50_000;

/**
 * How many messages each channel would have been sent, by the engine that sends them in earnest.
 * @param conditions oldest first, of all subjects
 * @param endMs reminders and recoveries come after the last change
 * @returns by the id of the channel; null when there were too many to count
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
