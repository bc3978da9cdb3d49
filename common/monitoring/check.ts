import { z } from 'zod';
import { CHECK_STATES, RESULT_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import type { ResultCodes } from './check-traits';
import { perfValue } from './perfdata';

/** Maximum stored output length. */
export const CHECK_OUTPUT_LENGTH = 4_096;

/** Limits of a check with `for_each`. */
export const ITEM_LIMITS = { count: 1_000, nameLength: 200, outputLength: 500 } as const;

export const itemName = machineText(ITEM_LIMITS.nameLength, 1);

export const checkResult = z.strictObject({
  state: z.enum(RESULT_STATES),
  output: machineText(CHECK_OUTPUT_LENGTH),
  perfdata: z.array(perfValue).max(200).readonly(),
  durationMs: z.number().min(0),
  /** True if a separate recovery condition is unmet, so an OK result does not end a problem. */
  holds: z.boolean(),
});

/** The result of one run. */
export type CheckResult = z.infer<typeof checkResult> & ResultCodes;

const changed = z.strictObject({
  kind: z.literal('state'),
  from: z.enum(CHECK_STATES),
  to: z.enum(CHECK_STATES),
});
const attempted = z.strictObject({
  kind: z.literal('attempt'),
  state: z.enum(RESULT_STATES),
  attempt: z.number().int().min(1),
});
const flapped = z.strictObject({
  kind: z.enum(['flapping-started', 'flapping-ended']),
  changePercent: z.number(),
});

/** A check event. Events are in chronological order. */
export const checkEvent = z.intersection(
  z.discriminatedUnion('kind', [changed, attempted, flapped]),
  z.object({ atMs: moment, output: machineText(CHECK_OUTPUT_LENGTH), item: itemName.optional() }),
);

export type CheckEvent = z.infer<typeof checkEvent>;
