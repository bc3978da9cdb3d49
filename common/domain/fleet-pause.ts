import { z } from 'zod';
import { formatCount, formatPlural } from '../format';
import { moment } from './moment';
import { machineText } from './text';

export const PAUSE_REASON_LENGTH_MAX = 500;

/** Who stopped all changes of the fleet, when and why. */
export const fleetPause = z.strictObject({
  by: z.string().max(1_000),
  reason: machineText(PAUSE_REASON_LENGTH_MAX, 1),
  atMs: moment,
});

export type FleetPause = z.infer<typeof fleetPause>;

/** How the kill switch stands, and which nodes are known to follow it. */
export interface FleetSwitchView {
  /** `null` while rules may change machines. */
  readonly pause: FleetPause | null;
  /** All that are let in. */
  readonly nodes: number;
  /** Those that said that they are paused; without a pause, all but those that still say so. */
  readonly confirmed: number;
  /** The first of the others, by name. */
  readonly unconfirmed: readonly { readonly id: string; readonly name: string }[];
}

/** `180 of 200 nodes confirmed`. */
export function confirmedText({ confirmed, nodes }: FleetSwitchView): string {
  return `${formatCount(confirmed)} of ${formatPlural(nodes, 'node')} confirmed`;
}
