import { z } from 'zod';
import { readCalendar } from '@/common/alerting/engine/silence-calendar';
import { silenceEdit } from '@/common/alerting/silence';
import { DAY_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';

/** A one-off or recurring period. */
export const timeWindow = z
  .strictObject({
    startsMs: silenceEdit.shape.startsMs,
    durationMs: silenceEdit.shape.durationMs.max(90 * DAY_MS),
    recurrence: silenceEdit.shape.recurrence,
  })
  .superRefine((given, context) => {
    try {
      readCalendar(given);
    } catch (error) {
      if (!AppError.is(error)) throw error;
      context.addIssue({ code: 'custom', message: error.message });
    }
  });

const freeze = timeWindow.safeExtend({ name: z.string().trim().min(1).max(100) });

/** The rollout policy: change freezes and approval. */
export const rolloutPolicy = z.strictObject({
  /** A second user must approve before the first wave. */
  needsApproval: z.boolean().default(false),
  /** No wave starts during a freeze. Rollbacks still run. */
  freezes: z.array(freeze).max(50).default([]),
});

export type RolloutPolicy = z.infer<typeof rolloutPolicy>;

/** Includes the previous policy, to detect concurrent changes. */
export const rolloutPolicyChange = rolloutPolicy.extend({ before: rolloutPolicy.optional() });

export type RolloutPolicyChange = z.infer<typeof rolloutPolicyChange>;

/** Describes the active freeze, if any: `frozen by “Christmas” until 2026-12-27T00:00:00.000Z`. */
export function frozenBy({ freezes }: RolloutPolicy, nowMs: number): string | undefined {
  for (const each of freezes) {
    const span = readCalendar(each).next(nowMs);
    if (span === null || span.startMs > nowMs) continue;
    return `frozen by “${each.name}” until ${new Date(span.endMs).toISOString()}`;
  }
  return undefined;
}
