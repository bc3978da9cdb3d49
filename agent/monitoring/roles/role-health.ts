import { ExpressionError } from '@/common/expression/errors';
import type { EvaluationContext } from '@/common/expression/frame';
import { resolveCondition } from '@/common/expression/replaced-timeout';
import { isTrue, Missing } from '@/common/expression/values';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { RoleHealth } from '@/common/monitoring/role';
import { isNamed } from './check-scope';
import type { CompiledRole } from './compiled-role';

export interface FoundHealth {
  readonly health: RoleHealth;
  /** Names the responsible checks; empty while the role passes. */
  readonly reason: string;
}

const REASON_LENGTH = 1_024;

/**
 * A role's health. If its condition is not met, the referenced checks decide: it fails if any has a
 * problem, and is unknown while they are, such as just after startup.
 */
export async function roleHealth(
  role: CompiledRole,
  around: EvaluationContext,
  reports: readonly CheckReport[],
): Promise<FoundHealth> {
  try {
    const value = await resolveCondition(role.healthyIf, around, true);
    if (value instanceof Missing) return unknown(value.reason);
    return isTrue(value) ? { health: 'passing', reason: '' } : notHealthy(role, reports);
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return unknown(`healthy_if: ${error.sentence}`);
  }
}

function notHealthy({ paths }: CompiledRole, reports: readonly CheckReport[]) {
  const looked = reports.filter(
    (report) => report.applies && paths.some((path) => isNamed(report, path)),
  );
  const bad = looked.filter(({ state }) => state === 'critical' || state === 'warning');
  if (bad.length > 0) return failing(bad.map(sentence).join('; '));
  const vague = looked.filter(({ state }) => state !== 'ok');
  if (vague.length > 0) return unknown(vague.map(sentence).join('; '));
  return failing('its health condition is not met');
}

function sentence({ id, state, output }: CheckReport): string {
  const [line = ''] = output.split('\n');
  return line === '' ? `${id} is ${state}` : `${id} is ${state}: ${line}`;
}

function failing(reason: string): FoundHealth {
  return { health: 'failing', reason: reason.slice(0, REASON_LENGTH) };
}

function unknown(reason: string): FoundHealth {
  return { health: 'unknown', reason: reason.slice(0, REASON_LENGTH) };
}
