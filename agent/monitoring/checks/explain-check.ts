import type { CheckExplanation, CheckExplanationPart } from '@/common/monitoring/check-report';
import { contextOfCheck } from '@/common/monitoring/evaluate-check';
import type { CheckContexts } from './check-contexts';
import type { CheckEntry } from './check-entry';
import { checkExpressions } from './compiled-check';

/** Evaluates each expression of a check now, with the value of every subexpression, for one item or else the worst. */
export async function explainCheck(
  entry: CheckEntry,
  contexts: CheckContexts,
  itemName?: string,
): Promise<CheckExplanation> {
  const { check, report, variant } = entry;
  const items = entry.items.all();
  const item = items.find(({ name }) => name === itemName) ?? items[0];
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
