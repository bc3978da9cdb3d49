import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { createPath, type Path } from '@/common/expression/path';
import type { Program } from '@/common/expression/program';
import { ReplacedTimeout } from '@/common/expression/replaced-timeout';
import { findIn, type RootScope } from '@/common/expression/scope';
import { isTrue, Missing, QueryTimeout, Refusal, type Value } from '@/common/expression/values';
import type { CheckResult } from './check';
import type { CheckDefinition } from './check-definition';
import { REASON_CODE_FORM, type ResultCodes } from './check-traits';
import { defaultOutput } from './default-output';

/** A check's compiled expressions. */
export interface CheckPrograms {
  readonly definition: Pick<CheckDefinition, 'summary' | 'source'>;
  readonly variables: readonly (readonly [name: string, value: Program])[];
  readonly criticalIf: Program | null;
  readonly warningIf: Program | null;
  readonly unknownIf: Program | null;
  readonly recoverIf: Program | null;
  readonly outputs: Readonly<Record<CheckResult['state'], CheckOutput | null>>;
  readonly reasonCode?: CheckOutput | null;
}

/** A check's output template. */
export interface CheckOutput {
  /** @returns `undefined` on a missing value or error, which never affects the state */
  fill(around: EvaluationContext): string | undefined;
}

/** An evaluation outcome, before its duration is added. */
export type CheckEvaluation = Readonly<Pick<CheckResult, 'state' | 'output' | 'holds'>> &
  ResultCodes;

/** Builds a check's evaluation context from its variables. */
export type ContextOf = (variables: RootScope) => EvaluationContext;

/** A check's variable values in definition order. Each can use earlier ones. */
class Variables implements RootScope {
  readonly values = new Map<string, Value>();

  lookup({ segments: [name = '', ...rest] }: Path): Value {
    const value = this.values.get(name);
    if (value === undefined) return new Missing(`this check has no variable ${name.slice(0, 60)}`);
    return rest.length === 0 || value instanceof Missing
      ? value
      : findIn(value, rest, `variables.${name}`);
  }

  origin({ segments: [name = ''] }: Path) {
    return this.values.has(name) ? { source: 'check variable' } : undefined;
  }
}

/** Synchronous evaluation, for checks without host queries. */
export function evaluateCheck(check: CheckPrograms, surroundings: ContextOf): CheckEvaluation {
  return evaluated(() => {
    const variables = new Variables();
    const around = surroundings(variables);
    for (const [name, program] of check.variables) {
      variables.values.set(name, evaluatedOrMissing(name, program, around));
    }
    const found = conditionsOf(check).map((each) => each?.evaluate(around) ?? null);
    return evaluateConditions(check, found, around);
  });
}

/** Like `evaluateCheck`, with asynchronous host queries. */
export async function resolveCheck(
  check: CheckPrograms,
  surroundings: ContextOf,
): Promise<CheckEvaluation> {
  try {
    const replaced = new ReplacedTimeout();
    const around = await contextOfCheck(check, (scope) => replaced.watch(surroundings(scope)));
    const found: (Value | null)[] = [];
    for (const each of conditionsOf(check)) found.push((await each?.resolve(around)) ?? null);
    // Read before the output is filled, because its defaults do not affect the state.
    const timeout = found.find((value) => value instanceof QueryTimeout) ?? replaced.first;
    const result = evaluateConditions(check, found, around);
    const variables = check.variables.map(([name]) =>
      around.scope.lookup(createPath('variables', [name])),
    );
    // Neither `unknown_if_missing: false` nor a default may turn a refused read into OK.
    const refusal = [...found, ...variables].find((value) => value instanceof Refusal);
    // A condition that timed out may be true, so it is not OK either.
    const doubt = refusal ?? timeout;
    return doubt !== undefined && result.state === 'ok' ? lackingValue(doubt) : result;
  } catch (error) {
    return failed(error);
  }
}

/** The context with all the check's variables. A failed variable is missing, with the reason. */
export async function contextOfCheck(
  check: Pick<CheckPrograms, 'variables'>,
  surroundings: ContextOf,
): Promise<EvaluationContext> {
  const variables = new Variables();
  const around = surroundings(variables);
  for (const [name, program] of check.variables) {
    variables.values.set(name, await resolvedOrMissing(name, program, around));
  }
  return around;
}

async function resolvedOrMissing(
  name: string,
  program: Program,
  around: EvaluationContext,
): Promise<Value> {
  try {
    return await program.resolve(around);
  } catch (error) {
    return failedVariable(name, error);
  }
}

function evaluatedOrMissing(name: string, program: Program, around: EvaluationContext): Value {
  try {
    return program.evaluate(around);
  } catch (error) {
    return failedVariable(name, error);
  }
}

function failedVariable(name: string, error: unknown): Missing {
  if (!(error instanceof ExpressionError)) throw error;
  return new Missing(`variable ${name} failed: ${error.sentence}`);
}

function conditionsOf({ criticalIf, warningIf, unknownIf, recoverIf }: CheckPrograms) {
  return [criticalIf, warningIf, unknownIf, recoverIf];
}

function evaluateConditions(
  check: CheckPrograms,
  [critical = null, warning = null, unknown = null, recover = null]: readonly (Value | null)[],
  around: EvaluationContext,
): CheckEvaluation {
  const holds = recover !== null && !(recover instanceof Missing) && !isTrue(recover);
  const conclude = (state: CheckResult['state'], program: Program | null): CheckEvaluation => {
    const { summary } = check.definition;
    const otherwise = program === null ? summary : defaultOutput(summary, state, program, around);
    const output = check.outputs[state]?.fill(around) ?? otherwise;
    const reasonCode = state === 'ok' ? '' : (check.reasonCode?.fill(around) ?? '');
    return { state, holds, output, ...(REASON_CODE_FORM.test(reasonCode) && { reasonCode }) };
  };
  if (isMet(critical)) return conclude('critical', check.criticalIf);
  if (isMet(warning)) return conclude('warning', check.warningIf);
  if (isMet(unknown)) return conclude('unknown', check.unknownIf);
  const { source } = check.definition;
  const missing = [critical, warning, unknown, recover].find((value) => value instanceof Missing);
  if (missing !== undefined && source.kind === 'evaluated' && source.unknownIfMissing) {
    return lackingValue(missing);
  }
  return conclude('ok', null);
}

/** The outcome of a check that needs a missing value. */
export function lackingValue({ reason, collector }: Missing): CheckEvaluation {
  const codes = collector === undefined ? {} : { failedCollector: collector };
  return { state: 'unknown', output: reason, holds: false, ...codes };
}

function isMet(value: Value | null): boolean {
  return value !== null && !(value instanceof Missing) && isTrue(value);
}

function evaluated(run: () => CheckEvaluation): CheckEvaluation {
  try {
    return run();
  } catch (error) {
    return failed(error);
  }
}

/** An expression error does not indicate the host's health. */
function failed(error: unknown): CheckEvaluation {
  if (!(error instanceof ExpressionError)) throw error;
  return { state: 'unknown', output: error.sentence, holds: false };
}
