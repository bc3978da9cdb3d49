import type { Condition } from '@/common/alerting/alert';
import { severityOfCheck } from '@/common/alerting/alert';
import type { MemberView } from '@/common/fleet/member';
import type { CheckReport } from '@/common/monitoring/check-report';
import { PROBLEM_TEXT_MAX, PROBLEMS_MAX, type Problem } from './alert-peer-protocol';
import { nodeFieldsOf } from './node-conditions';

/** The problems that members have reported. */
export class ProblemRegistry {
  readonly #reported = new Map<string, readonly Problem[]>();

  /** Replaces all of the node's problems. */
  note(nodeId: string, problems: readonly Problem[]): void {
    this.#reported.set(nodeId, problems);
  }

  /**
   * Check conditions, including checks that were failing before.
   * @param before the previously known problems
   */
  conditions(
    members: readonly Pick<MemberView, 'metadata'>[],
    before: readonly Condition[],
    nowMs: number,
  ): readonly Condition[] {
    const wrong = members.flatMap((member) => {
      const problems = this.#reported.get(member.metadata.id) ?? [];
      return problems.map((problem) => conditionOf(problem, member));
    });
    const keys = new Set(wrong.map(({ key }) => key));
    const over = before
      .filter(({ kind, nodeId }) => kind === 'check' && this.#reported.has(nodeId ?? ''))
      .filter(({ key }) => !keys.has(key))
      .map((condition) => ({ ...condition, ...HEALTHY, sinceMs: nowMs }));
    return [...wrong, ...over];
  }
}

const HEALTHY = { severity: 'ok', text: '', isFlapping: false } as const;

export function conditionOf(
  { check, ...problem }: Problem,
  member: Pick<MemberView, 'metadata'>,
): Condition {
  const key = `check:${member.metadata.id}:${check}`;
  return { key, kind: 'check', ...nodeFieldsOf(member), check, ...problem };
}

/** This node's failing checks. */
export function problemsOf(reports: readonly CheckReport[]): readonly Problem[] {
  return reports
    .filter(({ applies }) => applies)
    .map(({ id, state, sinceMs, output, isFlapping }) => {
      const text = output.slice(0, PROBLEM_TEXT_MAX);
      return { check: id, severity: severityOfCheck(state), sinceMs, text, isFlapping };
    })
    .filter(({ severity, isFlapping }) => severity !== 'ok' || isFlapping)
    .slice(0, PROBLEMS_MAX);
}
