import { z } from 'zod';
import { machineText } from './machine-text';
import { PACK_FILE_KINDS, PACK_LEVELS } from './pack';
import { PARAMETER_TYPES } from './parameter';

const level = z.enum(PACK_LEVELS);

const reportedParameter = z.strictObject({
  name: machineText(64, 1),
  type: z.enum(PARAMETER_TYPES),
  help: machineText(1_024),
  unit: machineText(32),
  isSecret: z.boolean(),
  /** The value in YAML; empty for a secret. */
  value: machineText(4_096),
  default: machineText(4_096),
  level,
  /** `/…/parameters.yaml:3:7` */
  place: machineText(4_096),
  /** Overridden values, highest level first; empty for a secret. */
  hides: z
    .array(z.strictObject({ level, place: machineText(4_096), value: machineText(256) }))
    .max(8)
    .default([]),
});

export type ReportedParameter = z.infer<typeof reportedParameter>;

const reportedFile = z.strictObject({
  kind: z.enum([...PACK_FILE_KINDS, 'collectors']),
  name: machineText(200, 1),
  level,
  path: machineText(4_096),
  enabled: z.boolean(),
});

/** An active pack on a node. */
export const packDescriptor = z.strictObject({
  name: machineText(64, 1),
  version: machineText(32),
  summary: machineText(512),
  level,
  directories: z.array(z.strictObject({ level, path: machineText(4_096) })).max(16),
  parameters: z.array(reportedParameter).max(200),
  files: z.array(reportedFile).max(500),
  /** Unsupported files, such as Python modules of the original OpsBro. */
  notLoaded: z.array(machineText(4_096)).max(200),
});

export type PackDescriptor = z.infer<typeof packDescriptor>;

const reportedPackError = z.strictObject({
  pack: machineText(64),
  level,
  path: machineText(4_096),
  /** A sentence that begins with `file:line:column`. */
  message: machineText(2_048),
});

export const reportedPackErrors = z.strictObject({
  faults: z.array(reportedPackError).max(200),
  /** Since protocol 10. */
  warnings: z.array(reportedPackError).max(200).optional(),
});

export type ReportedPackErrors = z.infer<typeof reportedPackErrors>;
