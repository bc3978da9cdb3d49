import { z } from 'zod';
import { CHECK_STATES } from '@/common/base/check-state';
import { duration } from '@/common/base/definition-schema';
import type { Json } from '@/common/base/json';
import { COMPLIANCE_STATES } from '@/common/compliance/compliance';
import { ROLE_HEALTHS } from '@/common/monitoring/role';

/** The folder of a pack that holds what was recorded on nodes. */
export const RECORDINGS = 'recordings';

/** Without `.` and `..`: they are laid out below a directory of their own. */
const FILE_PATH = /^(?:\/(?!\.{1,2}(?:\/|$))[^/\0]+)+$/;

const key = z.string().min(1).max(200);
const json: z.ZodType<Json> = z.json();
const trees = z.record(key, json);

/** What has to come of the data by the end of a moment; what is left out is not looked at. */
const expectation = z.strictObject({
  /** All that the pack's detectors give. */
  groups: z.array(key).optional(),
  /** By the name of the file; `elsewhere` is a check that is not for this node. */
  checks: z.record(key, z.enum([...CHECK_STATES, 'elsewhere'])).optional(),
  roles: z.record(key, z.enum(ROLE_HEALTHS)).optional(),
  /** By the name of the rule. */
  rules: z.record(key, z.enum(COMPLIANCE_STATES)).optional(),
  /** The notifications of this step, such as `problem: redis.answers is critical on db-1`. */
  alerts: z.array(z.string().max(400)).optional(),
});

export type ReplayedMoment = Readonly<z.output<typeof expectation>>;

const moment = z.strictObject({
  /** For so long the data stay as they are. */
  lasts: duration(1_000).default(300_000),
  /**
   * What collectors found, by name, as expressions see it; null for one that has no data any more. One
   * that is not named found what it did before.
   */
  collected: trees.default({}),
  expect: expectation.default({}),
});

/** `recordings/<name>.yaml` of a pack: what a node once found, and what the pack has to make of it. */
export const packRecording = z.strictObject({
  summary: z.string().min(1).max(512),
  /** The node's name, as alerts say it. */
  node: key.default('node'),
  platform: key.default('linux'),
  /** When it began: some checks ask what time it is. */
  begins: z.iso.datetime({ offset: true }).default('2026-01-05T12:00:00Z'),
  /** Groups not assigned by this pack. */
  groups: z.array(key).default([]),
  /** Overridden parameter values. */
  parameters: trees.default({}),
  /** Files of the machine with their texts, for rules and for functions that read them. */
  files: z.record(z.string().regex(FILE_PATH, 'expected an absolute path'), z.string()).default({}),
  moments: z.array(moment).min(1).max(1_000),
});

export type PackRecording = Readonly<z.output<typeof packRecording>>;

/** A snapshot of a pack's data, without secret parameter values. */
export const recordedNow = packRecording
  .pick({ platform: true, groups: true, parameters: true })
  .extend({ collected: trees });

export type RecordedNow = Readonly<z.output<typeof recordedNow>>;
