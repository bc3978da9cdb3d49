import type { Condition } from '@/common/alerting/alert';
import { checkKey, checkSubjects, withOpenChecks } from '@/common/alerting/check-subjects';
import { isPostponed } from '@/common/base/check-state';
import { grouped } from '@/common/base/grouped';
import type { MemberView } from '@/common/fleet/member';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { ObservedConditions } from '@/common/node/delivery/alert-dispatcher';
import {
  KEYS_MAX,
  PROBLEM_TEXT_MAX,
  PROBLEMS_MAX,
  type Problem,
  type ProblemReport,
  SUBJECTS_MAX,
} from './alert-peer-protocol';
import { nodeFieldsOf } from './node-conditions';

/** The problems that members have reported. */
export class ProblemRegistry {
  readonly #reported = new Map<string, { report: ProblemReport; atMs: number }>();

  /** Replaces all of the node's problems. */
  note(nodeId: string, report: ProblemReport, atMs: number): void {
    this.#reported.set(nodeId, { report, atMs });
  }

  /** The alerts of those nodes stay as they are until they report again. */
  forgetUpTo(lastMs: number): void {
    for (const [nodeId, { atMs }] of this.#reported)
      if (atMs <= lastMs) this.#reported.delete(nodeId);
  }

  /**
   * Check conditions, including checks that were failing before.
   * @param before the previously known problems
   */
  observe(
    members: readonly Pick<MemberView, 'metadata'>[],
    before: readonly Condition[],
    nowMs: number,
  ): ObservedConditions {
    const conditions: Condition[] = [];
    const gone: string[] = [];
    const known = grouped(
      before.filter(({ kind }) => kind === 'check'),
      ({ nodeId }) => nodeId ?? '',
    );
    for (const member of members) {
      const report = this.#reported.get(member.metadata.id)?.report;
      if (report === undefined) continue;
      const { problems, subjects } = report;
      const own = known.get(member.metadata.id) ?? [];
      const reported = subjects?.failing ?? problems.map((one) => ofOlderAgent(one, own));
      const failing = reported.map((one) => conditionOf(one, member));
      const current = withOpenChecks(failing, own);
      const keys = new Set(current.map(({ key }) => key));
      conditions.push(...current);
      const ended = grouped(
        own.filter(({ key }) => !keys.has(key)),
        (one) => outcomeOf(one, report),
      );
      conditions.push(...(ended.get('ok') ?? []).map((one) => recovered(one, report, nowMs)));
      gone.push(...(ended.get('gone') ?? []).map(({ key }) => key));
    }
    return { conditions, gone };
  }
}

/** Older agents do not report when a check recovered. */
function recovered(problem: Condition, { subjects }: ProblemReport, nowMs: number): Condition {
  const sinceMs = subjects?.passingSinceMs?.[subjects.passing.indexOf(problem.key)] ?? nowMs;
  return { ...problem, severity: 'ok', text: '', isFlapping: false, isMissing: false, sinceMs };
}

/** Older agents do not report whether a check has ever worked, so only an open problem shows it. */
function ofOlderAgent(problem: Problem, before: readonly Condition[]): Problem {
  const hasWorked = before.some(
    ({ check, neverWorked }) => check === problem.check && !neverWorked,
  );
  return problem.severity === 'unknown' && !hasWorked ? { ...problem, neverWorked: true } : problem;
}

/** Why a problem is no longer reported. Older agents do not distinguish removal from recovery. */
function outcomeOf(
  { key, check }: Condition,
  { subjects }: ProblemReport,
): 'ok' | 'gone' | 'undecided' {
  if (subjects === undefined || subjects.passing.includes(key)) return 'ok';
  return subjects.undecided.includes(check ?? '') ? 'undecided' : 'gone';
}

export function conditionOf(problem: Problem, member: Pick<MemberView, 'metadata'>): Condition {
  const key = checkKey(member.metadata.id, problem.check, problem.item);
  return { key, kind: 'check', ...nodeFieldsOf(member), ...problem };
}

/** The status of this node's checks, for its notifier. */
export function problemReportOf(
  nodeId: string,
  reports: readonly CheckReport[],
): Required<ProblemReport> {
  const checks = reports.filter(({ applies }) => applies);
  const all = checks.flatMap(subjectsOf);
  const failing = all.filter(isFailing);
  const passing = all.filter((one) => !isFailing(one));
  const undecided = new Set([
    ...checks
      .filter((check) => check.state === 'pending' && !isPostponed(check))
      .map(({ id }) => id),
    ...[...failing.slice(SUBJECTS_MAX), ...passing.slice(KEYS_MAX)].map(({ check }) => check),
  ]);
  const whole = checks
    .filter(({ state, isFlapping }) => state !== 'ok' || isFlapping)
    .flatMap((check) => subjectsOf({ ...check, items: [] }));
  return {
    problems: whole.slice(0, PROBLEMS_MAX),
    subjects: {
      failing: failing.slice(0, SUBJECTS_MAX),
      passing: passing.slice(0, KEYS_MAX).map(({ check, item }) => checkKey(nodeId, check, item)),
      passingSinceMs: passing.slice(0, KEYS_MAX).map(({ sinceMs }) => sinceMs),
      undecided: [...undecided],
    },
  };
}

function subjectsOf(report: CheckReport): Problem[] {
  return checkSubjects(report).map((subject) => ({
    ...subject,
    ...(report.traits && { traits: report.traits }),
    check: report.id,
    text: subject.text.slice(0, PROBLEM_TEXT_MAX),
  }));
}

function isFailing({ severity, isFlapping }: Problem): boolean {
  return severity !== 'ok' || isFlapping;
}
