import type { Observation } from '@/common/base/baseline/observe';
import type { Comparison } from '@/common/expression/value-history';
import { Missing } from '@/common/expression/values';
import { CHECK_OUTPUT_LENGTH, type CheckResult } from '@/common/monitoring/check';
import type { BaselineStore } from './baseline-store';
import type { CompiledCheck } from './compiled-check';
import type { CheckContext, RunCheck } from './run-check';

/** A result that is OK only because a comparison has no verdict yet is shown as pending. */
export type LearnedResult = CheckResult & { readonly isLearning?: true };

interface HistoryRun {
  readonly check: CompiledCheck;
  readonly context: CheckContext;
  /** The item; empty for a check without items. */
  readonly subject: string;
}

/**
 * Evaluates a check, and then learns each compared value once. Every other evaluation, such as an
 * explanation or that of a skipped item, only reads the history.
 */
export async function runWithHistory(
  { check, context, subject }: HistoryRun,
  run: RunCheck,
  store: BaselineStore,
): Promise<LearnedResult> {
  const baselines = store.of(check.id);
  const wallMs = context().clock.wallMs();
  const observed = new Map<string, Observation>();
  const history = {
    compare(comparison: Comparison) {
      const found = observed.get(comparison.name) ?? baselines.observe(subject, comparison, wallMs);
      if (found instanceof Missing) return found;
      observed.set(comparison.name, found);
      return found.verdict;
    },
  };
  const result = await run(check, (variables) => ({ ...context(variables), history }));
  for (const [name, { baseline }] of observed)
    store.changed(baselines.save(subject, name, baseline));
  const verdicts = [...observed.values()].map(({ verdict }) => verdict.is);
  if (result.state !== 'ok' && result.state !== 'unknown' && verdicts.includes('unusual')) {
    const action = check.items ? 'select Forget' : `run opsbro monitoring forget ${check.id}`;
    return withNote(result, `. To accept this level as normal, ${action}`);
  }
  if (result.state !== 'ok' || !verdicts.includes('learning')) return result;
  const note = result.output.includes('learning') ? '' : ' (learning the usual range)';
  return { ...withNote(result, note), isLearning: true };
}

function withNote(result: CheckResult, note: string): CheckResult {
  return { ...result, output: `${result.output}${note}`.slice(0, CHECK_OUTPUT_LENGTH) };
}
