import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { COMPLIANCE_MODES, type ComplianceMode } from '@/common/compliance/compliance';
import type { RuleModeEntry } from '@/common/compliance/rule-modes';
import type { PackEditDraft } from './pack-revision';

/** `list` has one item per line, and `mapping` one `NAME: VALUE` per line. */
export type RuleFieldKind = 'text' | 'lines' | 'number' | 'boolean' | 'choice' | 'list' | 'mapping';

/** One parameter of a rule type. */
export interface RuleField {
  readonly name: string;
  readonly kind: RuleFieldKind;
  readonly help: string;
  readonly isRequired: boolean;
  /** As it would be typed; empty without a default. */
  readonly fallback: string;
  readonly choices: readonly string[];
}

export interface RuleTypeForm {
  readonly name: string;
  readonly summary: string;
  readonly fields: readonly RuleField[];
}

const group = z
  .string()
  .trim()
  .regex(/^[^\s'"\\&|!(){},]{0,200}$/, 'expected the name of one group, such as web');

/** A rule as typed. An empty text leaves its key out. */
export const enteredRule = z.strictObject({
  type: machineText(64, 1),
  title: z.string().trim().min(1, 'enter a name').max(200),
  why: z.string().trim().max(1_000).default(''),
  /** Empty for all nodes. */
  group: group.default(''),
  parameters: z.record(machineText(64, 1), z.string().max(262_144)),
  /** The commands to run after a change, one per line. */
  commands: z.string().max(16_384).default(''),
});

export type EnteredRule = z.infer<typeof enteredRule>;

export const ruleReference = z.strictObject({
  /** The ID of its file, such as `baseline.sshd`. */
  rules: machineText(200, 1),
  rule: machineText(200, 1),
});

export type RuleReference = z.infer<typeof ruleReference>;

/** The revision that the form was filled from, so that it cannot undo a newer change. */
const base = z.number().int().min(0).optional();

export const ruleEdit = z.discriminatedUnion('does', [
  z.strictObject({ does: z.literal('create'), values: enteredRule }),
  ruleReference.extend({ does: z.literal('update'), values: enteredRule, base }),
  ruleReference.extend({ does: z.literal('delete') }),
  /** A null mode removes the group's own mode. */
  ruleReference.extend({
    does: z.literal('set-mode'),
    group: group.default(''),
    mode: z.enum(COMPLIANCE_MODES).nullable(),
  }),
]);

export type RuleEdit = z.infer<typeof ruleEdit>;

export type DeployedRuleMode = RuleReference & Pick<RuleModeEntry, 'group' | 'mode'>;

/** A rule's definition on the server. */
export interface RuleSource {
  readonly scope: string;
  readonly base: number;
  readonly path: string;
  readonly isBuiltIn: boolean;
  /** Null if the form cannot represent it. */
  readonly values: EnteredRule | null;
  /** The conditions other than `values.group` that select its nodes. */
  readonly conditions: readonly string[];
  /** False if the rule has a condition of its own that is not one group. */
  readonly hasGroupField: boolean;
  readonly fileMode: ComplianceMode;
  readonly modes: readonly Pick<RuleModeEntry, 'group' | 'mode'>[];
}

export interface RuleDraft
  extends RuleReference,
    Pick<PackEditDraft, 'scope' | 'base' | 'changes' | 'before' | 'follows'> {
  /** A rule of the changed file is enforced, or the policy requires a rollout. */
  readonly needsRollout: boolean;
  /** By parameter name. */
  readonly fieldErrors: Readonly<Record<string, string>>;
  readonly errors: readonly string[];
}
