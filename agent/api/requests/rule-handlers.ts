import type {
  AppliedChange,
  ComplianceReport,
  PlannedRule,
  RuleFix,
} from '@/common/compliance/compliance';
import { parseGeneratorId } from '@/common/compliance/generator-id';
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
    'fix-rule': async ({ rules, rule, includesAudit }) => {
      const name = parseGeneratorId(rules);
      const fix = name === undefined ? operations.fixRule : operations.fixGenerator;
      return enforcedRules(await fix(name ?? rules, rule, includesAudit));
    },
    'made-change': async ({ id }) => reportedChange(await appliedChange(id)),
  } satisfies RequestHandlers;
}

/** Omits private text from a reported change, because more users can read it on the server. */
function reportedChange({ text, diff, isPrivate, content }: AppliedChange): ReportedChange {
  return {
    ...(content !== undefined && { content: cut(content, REPORTED_DIFF_LENGTH) }),
    text: cut(text),
    isPrivate,
    diff: isPrivate ? '' : cut(diff, REPORTED_DIFF_LENGTH),
  };
}

function reportedPlan(plan: readonly PlannedRule[]): ReportedPlan {
  return plan.map(({ name, title, state, reason, planned, fix }) => ({
    ...(fix && {
      fix: reportedFix(
        fix,
        planned.some(({ isPrivate }) => isPrivate),
      ),
    }),
    name,
    ...(title && { title }),
    state,
    reason: cut(reason),
    planned: planned.map((change) => ({ ...reportedChange(change), refusal: cut(change.refusal) })),
  }));
}

/** A truncated command would be dangerous, so a long one is omitted. */
function reportedFix({ command, refusal, allowCommand }: RuleFix, isPrivate: boolean): RuleFix {
  const whole = (text: string): string => (text.length <= REPORTED_DIFF_LENGTH ? text : '');
  return {
    command: isPrivate ? '' : whole(command),
    refusal: cut(refusal),
    allowCommand: whole(allowCommand),
  };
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
