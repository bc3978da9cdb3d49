import { z } from 'zod';
import { formatCount, formatPlural } from '@/common/base/format';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';

export const PAUSE_REASON_LENGTH_MAX = 500;

/** Who paused fleet-wide changes, when and why. */
export const fleetPause = z.strictObject({
  by: z.string().max(1_000),
  reason: machineText(PAUSE_REASON_LENGTH_MAX, 1),
  atMs: moment,
});

export type FleetPause = z.infer<typeof fleetPause>;

/** Kill switch status and node confirmations. */
export interface FleetSwitchView {
  /** Null unless changes are paused. */
  readonly pause: FleetPause | null;
  /** Number of admitted nodes. */
  readonly nodes: number;
  /** Nodes that confirmed the pause or, without one, that are not paused. */
  readonly confirmed: number;
  /** The first unconfirmed nodes, by name. */
  readonly unconfirmed: readonly { readonly id: string; readonly name: string }[];
}

/** `180 of 200 nodes confirmed`. */
export function confirmedText({ confirmed, nodes }: FleetSwitchView): string {
  return `${formatCount(confirmed)} of ${formatPlural(nodes, 'node')} confirmed`;
}
