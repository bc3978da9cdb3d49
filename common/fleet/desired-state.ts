import { z } from 'zod';

export const groupName = z
  .string()
  .min(1)
  .max(64)
  .regex(
    /^[a-z0-9][a-z0-9_.:-]*$/,
    'Group names use lowercase letters, digits and . _ : - and start with a letter or digit.',
  );

/** A node's desired settings. The agent applies them without a restart and reports the result. */
export const desiredState = z.strictObject({
  /** Increases with each edit. The agent confirms the revision that it applied. */
  revision: z.number().int().min(0),
  displayName: z.string().max(128),
  /** Manually assigned groups. The agent manages detected groups. */
  groups: z.array(groupName).max(64),
  /** Interval overrides by collector name. */
  collectorIntervalsMs: z.record(z.string().max(64), z.number().int().min(1_000).max(86_400_000)),
});

export type DesiredState = z.infer<typeof desiredState>;

export const NO_DESIRED_STATE: DesiredState = {
  revision: 0,
  displayName: '',
  groups: [],
  collectorIntervalsMs: {},
};
