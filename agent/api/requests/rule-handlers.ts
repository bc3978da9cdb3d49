import { parseGeneratorId } from '@/agent/compliance/generators/generator-id';
import type { AppliedChange, ComplianceReport, PlannedRule } from '@/common/compliance/compliance';
import {
  type EnforcedRules,
  REPORTED_DIFF_LENGTH,
  type ReportedChange,
  type ReportedPlan,
} from '@/common/compliance/reported-plan';
import { REPORTED_TEXT_LENGTH } from '@/common/compliance/reported-rules';
import type { RuleOperations } from '../operations';
import type { RequestHandlers } from './request-dispatcher';

/** The server treats generators as rule files with a prefixed ID. */
export function ruleHandlers(operations: RuleOperations) {
  const { planRules, planGenerators, enforceRules, enforceGenerator, appliedChange } = operations;
  return {
    'plan-rules': async ({ rules }) => {
      const name = parseGeneratorId(rules);
      return reportedPlan(await (name === undefined ? planRules(rules) : planGenerators(name)));
    },
    'enforce-rules': async ({ rules }) => {
      const name = parseGeneratorId(rules);
      return enforcedRules(
        await (name === undefined ? enforceRules(rules) : enforceGenerator(name)),
      );
    },
    'made-change': async ({ id }) => reportedChange(await appliedChange(id)),
  } satisfies RequestHandlers;
}

/** Omits private text from a reported change, because more users can read it on the server. */
function reportedChange({ text, diff, isPrivate }: AppliedChange): ReportedChange {
  return { text: cut(text), isPrivate, diff: isPrivate ? '' : cut(diff, REPORTED_DIFF_LENGTH) };
}

function reportedPlan(plan: readonly PlannedRule[]): ReportedPlan {
  return plan.map(({ name, title, state, reason, planned }) => ({
    ...{ name, ...(title && { title }), state, reason: cut(reason) },
    planned: planned.map((change) => ({ ...reportedChange(change), refusal: cut(change.refusal) })),
  }));
}

function enforcedRules({ rules }: Pick<ComplianceReport, 'rules'>): EnforcedRules {
  return rules.map(({ name, title, state, reason }) => ({
    name,
    ...(title && { title }),
    state,
    reason: cut(reason),
  }));
}

function cut(text: string, lengthMax = REPORTED_TEXT_LENGTH): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}
