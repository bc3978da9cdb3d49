import { z } from 'zod';
import { CHECK_STATES, RESULT_STATES } from '@/common/base/check-state';
import { moment } from '@/common/base/moment';
import { PACK_LEVELS } from '@/common/base/pack';
import { machineText } from '@/common/base/text';
import { CHECK_OUTPUT_LENGTH } from './check';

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
});

export type CheckDescriptor = z.infer<typeof checkDescriptor>;

/** The status of a node's check. */
export const reportedCheckStatus = z.strictObject({
  check: machineText(200, 1),
  state: z.enum(CHECK_STATES),
  sinceMs: moment,
  /** Whether the check applies to the host; see `reason`. */
  applies: z.boolean(),
  reason: machineText(1_024),
  output: machineText(CHECK_OUTPUT_LENGTH),
  isFlapping: z.boolean(),
  changePercent: z.number().min(0).max(100),
  /** Soft state: failures that are not yet confirmed. */
  soft: z
    .strictObject({ state: z.enum(RESULT_STATES), attempt: z.number().int().min(1) })
    .nullable(),
  lastResultMs: moment.nullable(),
  durationMs: z.number().min(0).nullable(),
  /**
   * JSON of the `CheckExplanation` parts from the start of the problem, shown while the node is
   * offline. Empty if the check is OK, the JSON is too long, or the agent has none since starting.
   */
  explanationJson: machineText(16_384),
});

export type ReportedCheckStatus = z.infer<typeof reportedCheckStatus>;
