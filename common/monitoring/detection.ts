import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { PACK_LEVELS } from '@/common/base/pack';
import type { Explanation } from '@/common/expression/explain';

/**
 * Group sources. `given`: assigned on the server. `configured`: the agent's settings. `detected`: a
 * detector. `hosting`: the provider, such as cloud tags.
 */
export const GROUP_SOURCES = ['given', 'configured', 'detected', 'hosting'] as const;
export type GroupSource = (typeof GROUP_SOURCES)[number];

/** One reason why a node is in a group; there may be several for one group. */
export const groupMembership = z.strictObject({
  group: machineText(128, 1),
  source: z.enum(GROUP_SOURCES),
  /** Detector ID; empty unless the group was detected. */
  detector: machineText(200),
  sinceMs: moment,
});

export type GroupMembership = z.infer<typeof groupMembership>;

export const nodeGroups = z.strictObject({ memberships: z.array(groupMembership).max(512) });

/** `error`: evaluation failed for a reason other than missing data. */
export const DETECTOR_STATES = ['pending', 'matched', 'not-matched', 'error'] as const;
export type DetectorState = (typeof DETECTOR_STATES)[number];

/** A detector as reported by its agent. */
export const detectorDescriptor = z.strictObject({
  /** `redis.redis`: the pack and the file. */
  id: machineText(200, 1),
  pack: machineText(64, 1),
  level: z.enum(PACK_LEVELS),
  path: machineText(4_096),
  summary: machineText(512),
  source: z.enum(['detected', 'hosting']),
  /** The rule's expression. */
  condition: machineText(16_000),
  /** Group names with templates unexpanded. */
  groups: z.array(machineText(1_024)).max(64),
  intervalMs: z.number().int().min(1_000),
  state: z.enum(DETECTOR_STATES),
  /** The error or missing value; otherwise empty. */
  reason: machineText(1_024),
  /** The groups that it currently assigns. */
  gives: z.array(machineText(128)).max(64),
  /** When the state began. */
  sinceMs: moment,
});

export type DetectorDescriptor = z.infer<typeof detectorDescriptor>;

export const groupChange = z.strictObject({
  atMs: moment,
  change: z.enum(['added', 'removed']),
  group: machineText(128, 1),
  source: z.enum(GROUP_SOURCES),
  detector: machineText(200),
});

/** A node joined or left a group. */
export type GroupChange = z.infer<typeof groupChange>;

/** Live evaluation of a detector's condition and groups. */
export interface DetectorExplanation {
  readonly card: DetectorDescriptor;
  readonly condition: Explanation;
  readonly groups: readonly ExplainedGroup[];
}

/** Evaluation of a group name template. */
export interface ExplainedGroup {
  /** The template, such as `distribution::{{collector.system.os.linux.distribution}}`. */
  readonly text: string;
  /** The resulting names, regardless of the condition. */
  readonly gives: readonly string[];
  /** The missing value or invalid name; otherwise empty. */
  readonly problem: string;
}
