import type { ComplianceReport, MadeChange, PlannedRule } from '@/common/domain/compliance';
import { TOLD_TEXT_LENGTH } from '@/common/domain/compliance-told';
import {
  type EnforcedRules,
  TOLD_DIFF_LENGTH,
  type ToldChange,
  type ToldPlan,
} from '@/common/domain/plan-told';
import type { Compliance } from '../compliance/compliance';
import type { OpenCompliance } from '../compliance/open-compliance';
import { generatorMeant } from '../generators/generator-id';
import type { Answerers } from './answer-questions';

type Keeper = Pick<Compliance, 'plan' | 'enforce'>;

/** What rules would change here, and the word to do it now; generators are rules too. */
export function ruleAnswerers(
  parts: { readonly compliance: Keeper; readonly generators: Keeper },
  { madeChange }: Pick<OpenCompliance, 'madeChange'>,
) {
  const meant = (rules: string): readonly [keeper: Keeper, name: string] => {
    const generator = generatorMeant(rules);
    return generator === undefined ? [parts.compliance, rules] : [parts.generators, generator];
  };
  return {
    'plan-rules': async ({ rules }) => {
      const [keeper, name] = meant(rules);
      return toldPlan(await keeper.plan(name));
    },
    'enforce-rules': async ({ rules }) => {
      const [keeper, name] = meant(rules);
      return enforcedRules(await keeper.enforce(name));
    },
    'made-change': async ({ id }) => toldChange(await madeChange(id)),
  } satisfies Answerers;
}

/** A change as it leaves the machine: more people read it there, so private texts stay behind. */
function toldChange({ text, diff, isPrivate }: MadeChange): ToldChange {
  return { text: cut(text), isPrivate, diff: isPrivate ? '' : cut(diff, TOLD_DIFF_LENGTH) };
}

function toldPlan(plan: readonly PlannedRule[]): ToldPlan {
  return plan.map(({ name, state, reason, planned }) => ({
    ...{ name, state, reason: cut(reason) },
    planned: planned.map((change) => ({ ...toldChange(change), refusal: cut(change.refusal) })),
  }));
}

function enforcedRules({ rules }: Pick<ComplianceReport, 'rules'>): EnforcedRules {
  return rules.map(({ name, state, reason }) => ({ name, state, reason: cut(reason) }));
}

function cut(text: string, lengthMax = TOLD_TEXT_LENGTH): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`;
}
