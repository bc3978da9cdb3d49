import { z } from 'zod';
import { COMPLIANCE_MODES, COMPLIANCE_STATES } from './compliance';
import { moment } from './moment';
import { PACK_LEVELS } from './pack';
import { machineText } from './text';

/** What is told of one rule; the rest of its evidence stays on its node. */
export const TOLD_DIFFERENCES_MAX = 20;
export const TOLD_TEXT_LENGTH = 1_024;

const difference = z.strictObject({
  what: machineText(TOLD_TEXT_LENGTH),
  expected: machineText(TOLD_TEXT_LENGTH),
  found: machineText(TOLD_TEXT_LENGTH),
});

const ruleTold = z.strictObject({
  name: machineText(200, 1),
  type: machineText(64, 1),
  /** Changes when the rule does; empty of an agent that does not tell it. */
  version: machineText(64).default(''),
  /** What goes wrong where it is not kept; may be empty. */
  why: machineText(1_000),
  state: z.enum(COMPLIANCE_STATES),
  sinceMs: moment,
  reason: machineText(TOLD_TEXT_LENGTH),
  differences: z.array(difference).max(TOLD_DIFFERENCES_MAX),
});

export type RuleTold = z.infer<typeof ruleTold>;

/** A file of rules of a node, and how the node stands with each of them. */
export const rulesCard = z.strictObject({
  /** `linux.passwd`: the pack and the file. */
  id: machineText(200, 1),
  pack: machineText(64, 1),
  level: z.enum(PACK_LEVELS),
  path: machineText(4_096),
  summary: machineText(512),
  mode: z.enum(COMPLIANCE_MODES),
  intervalMs: z.number().int().min(0),
  /** In the order in which they are kept. */
  rules: z.array(ruleTold).max(512),
});

export type RulesCard = z.infer<typeof rulesCard>;

/** What happened to a rule of a node. */
export const ruleEventTold = z.strictObject({
  rules: machineText(200, 1),
  rule: machineText(200, 1),
  atMs: moment,
  from: z.enum(COMPLIANCE_STATES),
  to: z.enum(COMPLIANCE_STATES),
  text: machineText(TOLD_TEXT_LENGTH),
  /** By which the changes that were made can be taken back on the node. */
  changes: z.array(machineText(40, 1)).max(64),
});

export type RuleEventTold = z.infer<typeof ruleEventTold>;
