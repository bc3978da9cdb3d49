import type { Condition } from '@/common/alerting/alert';
import { checkOf, externalSubject } from '@/common/alerting/problem-sources';
import { clipped } from '@/common/base/text';
import type { ProblemSource } from '@/server/platform/problem-source';

/** Why a running server cannot alert. */
export interface ServerFailure {
  readonly cause: 'disk' | 'database' | 'evaluation';
  readonly detail: string;
}

const DETAIL_LENGTH_MAX = 200;
const WITHOUT_REPORTS =
  'Agents queue their reports and notify of their own checks. Monitors, heartbeats, devices and Prometheus rules do not alert until this is fixed.';

export const SERVER_FAILURE = externalSubject('server-failure:', checkOf('server-failure'));

export function failureCondition(
  { cause, detail }: ServerFailure,
  serverName: string,
  sinceMs: number,
): Condition {
  const reason = clipped(detail, DETAIL_LENGTH_MAX).replace(/\.$/, '');
  const [problem, text] = {
    disk: ['cannot store reports: its disk is full', `${reason}. ${WITHOUT_REPORTS}`],
    database: ['cannot write to its database', `Database error: ${reason}. ${WITHOUT_REPORTS}`],
    evaluation: [
      'cannot evaluate alerts',
      `Error: ${reason}. No other alert is sent until this is fixed. See the server's log.`,
    ],
  }[cause];
  const title = `the OpsBro server on ${serverName} ${problem}`;
  return { ...SERVER_FAILURE, severity: 'critical', sinceMs, title, text: text ?? '' };
}

/** `FailureWatch` raises this problem. A server that evaluates alerts again has ended it. */
export const serverFailureProblems: ProblemSource = {
  name: 'server-failure',
  list: async () => [],
  recovery: async () => ({ text: 'the OpsBro server stores reports and sends alerts again' }),
};
