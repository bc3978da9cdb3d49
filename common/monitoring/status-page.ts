import { z } from 'zod';
import type { CheckState } from '@/common/base/check-state';
import { machineText } from '@/common/base/text';

export const statusPageSettings = z.strictObject({
  isEnabled: z.boolean().default(false),
  title: machineText(120, 1).default('Service status'),
  components: z
    .array(
      z.strictObject({
        kind: z.enum(['monitor', 'role']),
        id: machineText(200, 1),
        /** The only text about it that visitors see. */
        label: machineText(120, 1),
      }),
    )
    .max(50)
    .default([]),
});

export type StatusPageSettings = z.output<typeof statusPageSettings>;

export interface PublicPeriod {
  readonly label: string;
  readonly startMs: number;
  /** Null while an outage lasts. */
  readonly endMs: number | null;
}

export interface PublicComponent {
  readonly label: string;
  readonly state: CheckState | 'maintenance';
  /** Over 90 days, excluding maintenance; null without data. */
  readonly uptimePercent: number | null;
  /** The worst state of each of the last 90 UTC days; null without data. */
  readonly days: readonly (CheckState | null)[];
}

/** Everything that the status page publishes. It has no targets, node names or outputs. */
export interface PublicStatus {
  readonly title: string;
  readonly atMs: number;
  readonly components: readonly PublicComponent[];
  /** Outages of the last 14 days, newest first. */
  readonly incidents: readonly PublicPeriod[];
  /** Current maintenance, and that of the next 14 days. */
  readonly maintenance: readonly PublicPeriod[];
}
