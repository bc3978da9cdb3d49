import type { CheckExplanation, CheckExplanationPart } from '@/common/monitoring/check-report';
import { type ContextOf, contextOfCheck } from '@/common/monitoring/evaluate-check';
import type { CheckEntry } from './check-entry';
import { checkExpressions } from './compiled-check';

/** Evaluates each expression of a check now, with the value of every subexpression. */
export async function explainCheck(
  { check, report }: Pick<CheckEntry, 'check' | 'report'>,
  surroundings: ContextOf,
): Promise<CheckExplanation> {
  const around = await contextOfCheck(check, surroundings);
  const parts: CheckExplanationPart[] = [];
  for (const { key, program } of checkExpressions(check)) {
    parts.push({ key, explanation: await program.explain(around) });
  }
  return { report, parts };
}
