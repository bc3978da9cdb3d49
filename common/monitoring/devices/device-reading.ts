import { z } from 'zod';
import { RESULT_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/machine-text';
import { UNITS } from '@/common/base/metric';
import { PACK_LEVELS } from '@/common/base/pack';
import { ITEM_LIMITS, itemName } from '../check';
import { checkDescriptor } from '../check-status';

export const POLL_LIMITS = {
  /** Per device, and per profile. */
  rows: ITEM_LIMITS.count,
  profiles: 64,
  metrics: 32,
  textLength: 128,
  durationMs: 45_000,
} as const;

/** The item that shows why a table could not be read. */
export const FAILURE_ITEM = 'SNMP table';

/** What check overrides can select. */
export const polledDevice = z.strictObject({
  id: machineText(64),
  name: machineText(256),
  groups: z.array(machineText(256)).max(1_024),
});

export type PolledDevice = z.output<typeof polledDevice>;

const PORT_STATUSES = ['up', 'down', 'disabled', 'dormant', 'unknown'] as const;

const text = machineText(POLL_LIMITS.textLength);
const amount = z.number().min(0).nullable();

const portReading = z.strictObject({
  /** Unique on the device. It identifies the port, because indexes can change. */
  name: itemName,
  index: text,
  alias: text,
  /** The IANA interface type. */
  type: z.number(),
  status: z.enum(PORT_STATUSES),
  speedMbps: amount,
  /** The device's uptime at the last change of status. */
  changedSeconds: amount,
  /** The width of the byte counters. */
  bits: z.literal([32, 64]),
  /** Bytes in, bytes out, errors in and errors out. */
  counters: z.tuple([amount, amount, amount, amount]),
});

export type PortReading = z.output<typeof portReading>;

const portThresholds = z.strictObject({
  /** As typed in an override; empty for all other ports. */
  port: machineText(512),
  isEnabled: z.boolean(),
  /** 0 turns a warning off. */
  errorsPerSecond: z.number(),
  usagePercent: z.number(),
});

export type PortThresholds = z.output<typeof portThresholds>;

export const profileMetricName = z
  .string()
  .regex(/^[a-z][a-z0-9_]{0,63}$/, 'expected lower-case letters, digits and _');

const profileReading = z.strictObject({
  /** `snmp.storage`: the pack and the file. */
  id: machineText(200, 1),
  level: z.enum(PACK_LEVELS),
  path: machineText(4_096),
  summary: machineText(512),
  attempts: z.number().int().min(1),
  expressions: checkDescriptor.shape.expressions.exactOptional(),
  /** It has conditions, even if overrides disable all its items. */
  isCheck: z.boolean().exactOptional(),
  metrics: z
    .array(
      z.strictObject({
        name: profileMetricName,
        title: machineText(120, 1),
        unit: z.enum(UNITS),
        kind: z.enum(['gauge', 'counter']),
      }),
    )
    .max(POLL_LIMITS.metrics),
  items: z
    .array(
      z.strictObject({
        name: itemName,
        /** In the order of `metrics`. */
        values: z.array(z.number().nullable()).max(POLL_LIMITS.metrics),
        /** Null if the profile has no condition, or an override disables it. */
        result: z
          .strictObject({
            state: z.enum(RESULT_STATES),
            output: machineText(ITEM_LIMITS.outputLength),
            holds: z.boolean(),
          })
          .nullable(),
      }),
    )
    .max(POLL_LIMITS.rows),
});

export type ProfileReading = z.output<typeof profileReading>;

/** A profile, or the ports, of which some or all data could not be read. */
const readFailure = profileReading
  .pick({ id: true, level: true, path: true, summary: true, expressions: true })
  .extend({ error: machineText(ITEM_LIMITS.outputLength) });

export type ReadFailure = z.output<typeof readFailure>;

/** Agents of version 0.2.0 omit the optional fields. */
const deviceReading = z.strictObject({
  name: text,
  description: text,
  location: text,
  objectId: text,
  uptimeSeconds: amount,
  ports: z.array(portReading).max(POLL_LIMITS.rows),
  /** The profiles that the device has data for. */
  profiles: z.array(profileReading).max(POLL_LIMITS.profiles),
  /** The IDs of the profiles that apply, but whose table is empty. */
  emptyProfiles: z.array(profileReading.shape.id),
  failures: z.array(readFailure).exactOptional(),
  /** The number of interfaces beyond the limit. */
  omittedPorts: z.number().int().min(0).exactOptional(),
  portThresholds: z.array(portThresholds).exactOptional(),
});

export type DeviceReading = z.output<typeof deviceReading>;

/** `no-response`: the device is silent. `error`: it responds, but cannot be read. */
export const pollResult = z.discriminatedUnion('outcome', [
  z.strictObject({ outcome: z.literal('ok'), reading: deviceReading }),
  z.strictObject({ outcome: z.enum(['no-response', 'error']), error: machineText(1_000) }),
]);

export type PollResult = z.output<typeof pollResult>;
