import { z } from 'zod';
import { CHECK_STATES } from '@/common/base/check-state';
import { duration } from '@/common/base/definition-schema';
import type { Json } from '@/common/base/json';
import { COMPLIANCE_STATES } from '@/common/compliance/compliance';
import { ROLE_HEALTHS } from '@/common/monitoring/role';

/** The pack directory for node recordings. */
export const RECORDINGS = 'recordings';

/** Rejects `.` and `..`, since the files are written under a separate root directory. */
const FILE_PATH = /^(?:\/(?!\.{1,2}(?:\/|$))[^/\0]+)+$/;

const key = z.string().min(1).max(200);
const json: z.ZodType<Json> = z.json();
const trees = z.record(key, json);

/** Expected results at the end of a step. Omitted fields are not checked. */
const expectation = z.strictObject({
  /** All groups assigned by the pack's detectors. */
  groups: z.array(key).optional(),
  /** By file name. `elsewhere` means that the check does not apply to the node. */
  checks: z.record(key, z.enum([...CHECK_STATES, 'elsewhere'])).optional(),
  roles: z.record(key, z.enum(ROLE_HEALTHS)).optional(),
  /** By rule name. */
  rules: z.record(key, z.enum(COMPLIANCE_STATES)).optional(),
  /** The notifications of this step, such as `problem: redis.answers is critical on db-1`. */
  alerts: z.array(z.string().max(400)).optional(),
});

export type ReplayedMoment = Readonly<z.output<typeof expectation>>;

const moment = z.strictObject({
  /** Duration of the step. */
  lasts: duration(1_000).default(300_000),
  /**
   * Collector data by name, as expressions see it. Null clears a collector's data; omitted
   * collectors keep theirs.
   */
  collected: trees.default({}),
  expect: expectation.default({}),
});

/** A pack's `recordings/<name>.yaml`: recorded node data and the expected results. */
export const packRecording = z.strictObject({
  summary: z.string().min(1).max(512),
  /** The node name used in alerts. */
  node: key.default('node'),
  platform: key.default('linux'),
  /** Start time, for time-dependent checks. */
  begins: z.iso.datetime({ offset: true }).default('2026-01-05T12:00:00Z'),
  /** Groups not assigned by this pack. */
  groups: z.array(key).default([]),
  /** Overridden parameter values. */
  parameters: trees.default({}),
  /** Host file contents, for rules and functions that read files. */
  files: z.record(z.string().regex(FILE_PATH, 'expected an absolute path'), z.string()).default({}),
  moments: z.array(moment).min(1).max(1_000),
});

export type PackRecording = Readonly<z.output<typeof packRecording>>;

/** A snapshot of a pack's data, without secret parameter values. */
export const packDataSnapshot = packRecording
  .pick({ platform: true, groups: true, parameters: true })
  .extend({ collected: trees });

export type PackDataSnapshot = Readonly<z.output<typeof packDataSnapshot>>;
