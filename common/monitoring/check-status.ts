import { z } from 'zod';
import { CHECK_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { PACK_LEVELS } from '@/common/base/pack';
import { checkResult, ITEM_LIMITS, itemName } from './check';
import { checkTraits, resultCodes } from './check-traits';

const expression = machineText(16_000);

/** A check of a node as its file defines it. */
export const checkDescriptor = z.strictObject({
  /** `linux.memory`: the pack and the file. */
  id: machineText(200, 1),
  name: machineText(128, 1),
  pack: machineText(64, 1),
  level: z.enum(PACK_LEVELS),
  path: machineText(4_096),
  /** Overridden files, highest level first. */
  hides: z
    .array(z.strictObject({ level: z.enum(PACK_LEVELS), path: machineText(4_096) }))
    .max(PACK_LEVELS.length)
    .default([]),
  summary: machineText(512),
  way: z.enum(['evaluated', 'plugin', 'passive']),
  /** A group set expression; empty for every node. */
  group: machineText(1_024),
  /** In the order of their evaluation: `if`, `variables.used`, `critical_if`, `warning_if`, `recover_if`. */
  expressions: z.array(z.strictObject({ key: machineText(80, 1), text: expression })).max(64),
  /** The plugin's program and arguments, with templates unexpanded. */
  command: z.array(machineText(4_096)).max(200),
  intervalMs: z.number().int().min(0),
  /** Interval during a soft state; null for the normal interval. */
  retryMs: z.number().min(0).nullable().default(null),
  attempts: z.number().int().min(1),
  forMs: z.number().min(0),
  delay: z
    .strictObject({
      upMs: z.number().min(0),
      downMs: z.number().min(0),
      multiplier: z.number().min(1),
      maxMs: z.number().min(0),
    })
    .nullable()
    .default(null),
  /** Expected interval of a passive check; null if it never becomes stale. */
  expectEveryMs: z.number().min(0).nullable(),
  /** Absent for agents before version 0.4.0. */
  traits: checkTraits.exactOptional(),
});

export type CheckDescriptor = z.infer<typeof checkDescriptor>;

export const CHECK_REASON_LENGTH = 1_024;

const softStatus = z.strictObject({
  state: checkResult.shape.state,
  attempt: z.number().int().min(1),
});

/** The status of one mount, unit or other item of a check. */
const itemStatus = z.strictObject({
  name: itemName,
  state: z.enum(CHECK_STATES),
  sinceMs: moment,
  /** Always includes the name. */
  output: machineText(ITEM_LIMITS.outputLength),
  soft: softStatus.nullable(),
  isFlapping: z.boolean(),
  neverWorked: z.boolean(),
  /** It is expected, but not present. */
  isMissing: z.boolean(),
  /** Its problem depends on what the agent has learned, so forgetting the item ends it. */
  canForget: z.boolean(),
  /** The check cannot list its items, so this is the last known status. */
  isOutdated: z.boolean(),
  ...resultCodes.shape,
});

export type ItemStatus = Readonly<z.infer<typeof itemStatus>>;

/**
 * The status of a check. The agent's report, the wire format, the database row and the API row
 * are derived from it.
 */
const checkStatus = z.strictObject({
  state: z.enum(CHECK_STATES),
  sinceMs: moment,
  /** Whether the check applies to the host; see `reason`. */
  applies: z.boolean(),
  reason: machineText(CHECK_REASON_LENGTH),
  output: checkResult.shape.output,
  isFlapping: z.boolean(),
  changePercent: z.number().min(0).max(100),
  /** Soft state: failures that are not yet confirmed. */
  soft: softStatus.nullable(),
  lastResultMs: moment.nullable(),
  durationMs: checkResult.shape.durationMs.nullable(),
  /** True if it is unknown or stale and has never had a measured result. */
  neverWorked: z.boolean().exactOptional(),
  ...resultCodes.shape,
  /** Worst first; only for a check with `for_each`. One extra item reports an exceeded limit. */
  items: z
    .array(itemStatus)
    .max(ITEM_LIMITS.count + 1)
    .readonly()
    .exactOptional(),
});

export type CheckStatus = Readonly<z.infer<typeof checkStatus>>;
export type SoftStatus = Readonly<NonNullable<CheckStatus['soft']>>;

const STATUS_FIELDS = Object.keys(checkStatus.shape) as (keyof CheckStatus)[];

/** Copies the status out of a larger object. */
export function pickCheckStatus(source: CheckStatus): CheckStatus {
  const present = STATUS_FIELDS.filter((field) => source[field] !== undefined);
  return Object.fromEntries(present.map((field) => [field, source[field]])) as CheckStatus;
}

/** The status of a node's check, as sent to the server. */
export const reportedCheckStatus = z.strictObject({
  check: machineText(200, 1),
  ...checkStatus.shape,
  /**
   * JSON of the `CheckExplanation` parts from the start of the problem, shown while the node is
   * offline. Empty if the check is OK, the JSON is too long, or the agent has none since starting.
   */
  explanationJson: machineText(16_384),
});

export type ReportedCheckStatus = z.infer<typeof reportedCheckStatus>;
