import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { enteredMonitor, monitorName } from './monitor';
import { MONITOR_FILTERS, MONITOR_LABELS } from './monitor-view';

/** Values for the `${NAME}` references of a monitor. They cannot be read back. */
export const secretValues = z.record(
  z.string().max(200),
  z
    .string()
    .max(16_384)
    .regex(/^[^\p{Cc}\u2028\u2029]+$/u, 'expected one line of text'),
);

export const monitorEdit = z.strictObject({
  name: monitorName,
  definition: enteredMonitor,
  replace: z.boolean().default(false),
  secrets: secretValues.default({}),
});
export type MonitorEdit = z.output<typeof monitorEdit>;

export const monitorTest = z.strictObject({
  definition: enteredMonitor,
  /** The monitor whose stored secrets to use. */
  name: monitorName.optional(),
  secrets: secretValues.default({}),
});
export type MonitorTest = z.output<typeof monitorTest>;

export const monitorQuery = z.strictObject({
  /** Words that the name, title, type, target or tags must contain. */
  query: machineText(256).default(''),
  tag: machineText(256).default(''),
  status: z.enum(MONITOR_FILTERS).nullable().default(null),
  /** A handling, or a status without one. */
  label: z.enum(MONITOR_LABELS).nullable().default(null),
  /** Starts at 0, with 50 monitors each. */
  page: z.int().min(0).default(0),
});
export type MonitorQuery = z.output<typeof monitorQuery>;
