import { z } from 'zod';
import { seriesDescription } from '@/common/base/metric';
import { moment } from '@/common/base/moment';
import { sectionSchemas } from './report-sections';

/** Limits shared by agent and server. Oversized reports are rejected, not truncated. */
export const REPORT_LIMITS = {
  samples: 20_000,
  frames: 256,
  slots: 100_000,
  announcedAtOnce: 2_000,
} as const;

const packed = z.instanceof(Uint8Array);

/**
 * Samples with one timestamp. `slots` (Uint32) and `values` (Float64) are little-endian and equal
 * in count.
 */
const sampleFrame = z
  .strictObject({ atMs: moment, slots: packed, values: packed })
  .refine(
    ({ slots, values }) => slots.length % 4 === 0 && values.length === slots.length * 2,
    'slots and values must hold the same number of samples',
  );

export type SampleFrame = z.infer<typeof sampleFrame>;

/** Everything that happened on a node since the last report, numbered within the agent's epoch. */
export const report = z.strictObject({
  epoch: z.string().max(32),
  sequence: z.number().int().min(1),
  /** The agent's wall clock when the report was closed. */
  atMs: moment,
  frames: z.array(sampleFrame).max(REPORT_LIMITS.frames),
  ...sectionSchemas,
  /** The revision of the desired state that the agent runs. */
  appliedRevision: z.number().int().min(0),
});

export type Report = z.infer<typeof report>;

/** Maps slots to series. Sent before the epoch's first report that uses them. */
export const announcement = z.strictObject({
  epoch: z.string().max(32),
  series: z
    .array(
      z.strictObject({
        slot: z.number().int().min(0).max(REPORT_LIMITS.slots),
        ...seriesDescription.shape,
      }),
    )
    .max(REPORT_LIMITS.announcedAtOnce),
});

export type Announcement = z.infer<typeof announcement>;

/** Sent after commit. Duplicate reports are acknowledged again and have no effect. */
export interface Acknowledgement {
  readonly epoch: string;
  readonly sequence: number;
}
