import type { Clock } from '@/common/base/clock';
import type { EvaluationContext } from '@/common/expression/frame';
import type { RootScope } from '@/common/expression/scope';
import type { Missing } from '@/common/expression/values';
import type { CheckResult } from '@/common/monitoring/check';
import { evaluateCheck, lackingValue, resolveCheck } from '@/common/monitoring/evaluate-check';
import type { CompiledCheck } from './compiled-check';
import { type PluginDeps, runPluginCheck } from './plugin-result';
import { RunSlots } from './run-slots';

/** A check's evaluation context, with its variables once they are resolved. */
export type CheckContext = (variables?: RootScope) => EvaluationContext;

export type RunCheck = (check: CompiledCheck, around: CheckContext) => Promise<CheckResult>;

/** Maximum concurrent programs. */
export const PARALLEL_MAX = 4;

/** A result that no evaluation or program produced. */
export function plainResult(state: CheckResult['state'], output: string): CheckResult {
  return { state, output, perfdata: [], holds: false, durationMs: 0 };
}

export function missingValueResult(missing: Missing): CheckResult {
  return { ...lackingValue(missing), perfdata: [], durationMs: 0 };
}

/** Creates the function that evaluates a check or runs its program, and returns the result. */
export function createCheckRun(deps: PluginDeps): RunCheck {
  const slots = new RunSlots(PARALLEL_MAX);
  return (check, around) =>
    check.definition.source.kind === 'plugin'
      ? slots.run(() => timed(deps.clock, () => runProgram(check, around(), deps)))
      : timed(deps.clock, () => evaluated(check, around));
}

async function runProgram(check: CompiledCheck, around: EvaluationContext, deps: PluginDeps) {
  return { ...(await runPluginCheck(check, around, deps)), holds: false };
}

async function evaluated(check: CompiledCheck, around: CheckContext) {
  const evaluation = check.needsHost
    ? await resolveCheck(check, around)
    : evaluateCheck(check, around);
  return { ...evaluation, perfdata: [] };
}

async function timed(
  clock: Clock,
  find: () => Promise<Omit<CheckResult, 'durationMs'>>,
): Promise<CheckResult> {
  const begunMs = clock.nowMs();
  return { ...(await find()), durationMs: clock.nowMs() - begunMs };
}
