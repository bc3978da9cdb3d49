import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { PACK_LEVELS } from '@/common/base/pack';
import { COMPLIANCE_MODES, COMPLIANCE_STATES } from './compliance';

/** Differences reported per rule. The rest stay on the node. */
export const REPORTED_DIFFERENCES_MAX = 20;
export const REPORTED_TEXT_LENGTH = 1_024;

const difference = z.strictObject({
  what: machineText(REPORTED_TEXT_LENGTH),
  expected: machineText(REPORTED_TEXT_LENGTH),
  found: machineText(REPORTED_TEXT_LENGTH),
});

export const REPORTED_SERVICES_MAX = 64;

const reportedRule = z.strictObject({
  name: machineText(200, 1),
  /** Display name, if the rule has one. */
  title: machineText(200, 1).exactOptional(),
  type: machineText(64, 1),
  /** Set if it differs from the mode of its file. */
  mode: z.enum(COMPLIANCE_MODES).exactOptional(),
  /** Changes with the rule's definition; empty for older agents. */
  version: machineText(64).default(''),
  /** The secret parameters that it needs on this node. */
  secrets: z.array(machineText(64, 1)).max(5_000).exactOptional(),
  /** A generator's output path as defined, which is a template with `for_each`. */
  target: machineText(REPORTED_TEXT_LENGTH, 1).exactOptional(),
  /** The rule's rationale; may be empty. */
  why: machineText(1_000),
  state: z.enum(COMPLIANCE_STATES),
  /** Its error may end without a change on this node, as when another host starts a service. */
  isDependent: z.literal(true).exactOptional(),
  sinceMs: moment,
  reason: machineText(REPORTED_TEXT_LENGTH),
  differences: z.array(difference).max(REPORTED_DIFFERENCES_MAX),
});

export type ReportedRule = z.infer<typeof reportedRule>;

/** A node's rule file and the status of each rule. */
export const rulesDescriptor = z.strictObject({
  /** `linux.passwd`: the pack and the file. */
  id: machineText(200, 1),
  pack: machineText(64, 1),
  level: z.enum(PACK_LEVELS),
  path: machineText(4_096),
  summary: machineText(512),
  mode: z.enum(COMPLIANCE_MODES),
  intervalMs: z.number().int().min(0),
  /** For a generator: the services whose members its template has listed. */
  services: z.array(machineText(200, 1)).max(REPORTED_SERVICES_MAX).exactOptional(),
  /** In execution order. */
  rules: z.array(reportedRule).max(512),
});

export type RulesDescriptor = z.infer<typeof rulesDescriptor>;

/** A rule event on a node. */
export const reportedRuleEvent = z.strictObject({
  rules: machineText(200, 1),
  rule: machineText(200, 1),
  atMs: moment,
  from: z.enum(COMPLIANCE_STATES),
  to: z.enum(COMPLIANCE_STATES),
  text: machineText(REPORTED_TEXT_LENGTH),
  /** Change IDs, for reverting on the node. */
  changes: z.array(machineText(40, 1)).max(64),
});

export type ReportedRuleEvent = z.infer<typeof reportedRuleEvent>;
