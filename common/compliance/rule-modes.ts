import { z } from 'zod';
import { line } from '@/common/base/definition-schema';
import { GROUP_NAME_FORM, isGroupName } from '@/common/expression/group-set/group-set';
import { COMPLIANCE_MODES, type ComplianceMode } from './compliance';

export const RULE_MODES_FILE = 'rule-modes.yaml';
const RULE_MODES_MAX = 2_000;

/** Overrides the mode of one rule, for a group or for all nodes. */
export const ruleModeEntry = z.strictObject({
  file: line.min(1).max(200).describe('The rule file in this pack, without .yaml.'),
  rule: line.min(1).max(200).describe('The name of the rule.'),
  group: line
    .refine(isGroupName, `expected ${GROUP_NAME_FORM}`)
    .exactOptional()
    .describe('Default: all nodes.'),
  mode: z.enum(COMPLIANCE_MODES),
});

export type RuleModeEntry = z.infer<typeof ruleModeEntry>;

export const ruleModeEntries = z.array(ruleModeEntry).max(RULE_MODES_MAX);

/** The entries of each level, highest first. Null if a file is unreadable, so nothing is enforced. */
export type RuleModes = readonly (readonly RuleModeEntry[])[] | null;

export function modesOfFile(modes: RuleModes | undefined, file: string): RuleModes {
  if (modes === null) return null;
  return (modes ?? [])
    .map((entries) => entries.filter((entry) => entry.file === file))
    .filter(({ length }) => length > 0);
}

/**
 * The highest level with a matching entry decides. There, a group overrides all nodes, and `audit`
 * wins between groups.
 * @returns undefined if the mode of the rule's file applies
 */
export function findRuleMode(
  modes: RuleModes,
  rule: string,
  isInGroup: (group: string) => boolean,
): ComplianceMode | undefined {
  if (modes === null) return 'audit';
  for (const entries of modes) {
    const own = entries.filter((entry) => entry.rule === rule);
    const ofGroups = own.filter(({ group }) => group !== undefined && isInGroup(group));
    const matching = ofGroups.length > 0 ? ofGroups : own.filter(({ group }) => !group);
    if (matching.length > 0)
      return matching.some(({ mode }) => mode === 'audit') ? 'audit' : 'enforce';
  }
  return undefined;
}
