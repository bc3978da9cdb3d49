import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { groupName } from '@/common/fleet/desired-state';
import type { NodeState } from '@/common/fleet/node';
import { groupSetText } from '../group-set-text';
import type { DeviceReading, PollResult, PortReading, ReadFailure } from './device-reading';
import { deviceAddress, type SnmpCredentials, snmpCredentials } from './snmp-target';

export const DEVICES_MAX = 500;
/** Every device is in this group. */
export const DEVICE_GROUP = 'snmp';

const INTERVAL_FORM = 'expected 10 to 300 seconds';

export const deviceSettings = z.strictObject({
  address: deviceAddress,
  intervalSeconds: z.number().int().min(10, INTERVAL_FORM).max(300, INTERVAL_FORM).default(60),
  /** Names or IDs of the nodes that may poll it. */
  nodes: z.array(machineText(128, 1)).max(5).default([]),
  /** Without `nodes`: a group set that selects them. Empty for all nodes. */
  group: groupSetText.default(''),
});

export type DeviceSettings = z.output<typeof deviceSettings>;

export const deviceTest = deviceSettings.extend({
  /** An existing device. */
  nodeId: nodeRef.optional(),
  /** Optional for an existing device whose address and polling nodes are unchanged. */
  credentials: snmpCredentials.optional(),
});

export type DeviceTest = z.output<typeof deviceTest>;

export const deviceEdit = deviceTest.extend({
  /** For a new device. Default: the host in its address. */
  name: z
    .string()
    .trim()
    .max(128)
    .regex(/^\P{Cc}*$/u, 'expected a single line')
    .default(''),
  /** For a new device. */
  groups: z.array(groupName).max(64).default([]),
});

export type DeviceEdit = z.output<typeof deviceEdit>;

/** Per second. Null until two consecutive polls can be compared. */
export interface PortRates {
  readonly inBytes: number | null;
  readonly outBytes: number | null;
  readonly inErrors: number | null;
  readonly outErrors: number | null;
}

export interface PortView extends Pick<PortReading, 'name' | 'alias' | 'speedMbps'>, PortRates {
  /** `missing`: a watched port that the device no longer lists. */
  readonly status: PortReading['status'] | 'missing';
  readonly isWatched: boolean;
  /** Traffic as a percentage of the speed; null if either is unknown or implausible. */
  readonly inPercent: number | null;
  readonly outPercent: number | null;
}

export interface DeviceRow extends DeviceSettings {
  readonly nodeId: string;
  readonly name: string;
  readonly version: SnmpCredentials['version'];
  readonly state: NodeState;
  /** Why the last poll failed; otherwise empty. */
  readonly error: string;
  /** The name of the node that made the last poll; empty if none could. */
  readonly polledBy: string;
}

export interface DeviceDetail extends DeviceRow {
  /** Null until the first successful poll. */
  readonly system: Pick<DeviceReading, 'name' | 'description' | 'location' | 'objectId'> | null;
  readonly profiles: readonly string[];
  readonly ports: readonly PortView[];
  /** The number of interfaces beyond the limit, which are not monitored. */
  readonly omittedPorts: number;
  /** The profiles that the last successful poll could not read completely. */
  readonly failures: readonly Pick<ReadFailure, 'id' | 'error'>[];
}

/** The result of a poll, or the reason why no node could make one. */
export type PollAttempt = (
  | PollResult
  | { readonly outcome: 'no-poller'; readonly error: string }
) & {
  readonly polledBy: string;
};
