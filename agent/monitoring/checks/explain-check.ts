import type { CheckExplanation, CheckExplanationPart } from '@/common/monitoring/check-report';
import { contextOfCheck } from '@/common/monitoring/evaluate-check';
import type { CheckContexts } from './check-contexts';
import type { CheckEntry } from './check-entry';
import { checkExpressions } from './compiled-check';

/** Evaluates each expression of a check now, with the value of every subexpression, for its worst item. */
export async function explainCheck(
  entry: CheckEntry,
  contexts: CheckContexts,
): Promise<CheckExplanation> {
  const { check, report, variant } = entry;
  const [item] = entry.items.all();
  const around = await contextOfCheck(
    check,
    item === undefined ? contexts.ofCheck(entry, variant) : contexts.ofItem(entry, item),
  );
  const parts: CheckExplanationPart[] = [];
  for (const { key, program } of checkExpressions(check)) {
    parts.push({ key, explanation: await program.explain(around) });
    if (key === 'for_each' && (item === undefined || item.isMissing)) break;
  }
  return { report, parts };
}
