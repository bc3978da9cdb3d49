import { type Condition, severityOfCheck } from '@/common/alerting/alert';
import { checkOf, externalSubject, nameInCheck } from '@/common/alerting/problem-sources';
import { failureResult } from '@/common/monitoring/monitor-state';
import type { Sql } from '@/server/db/database';
import type { ProblemSource } from '@/server/platform/problem-source';
import { findFailingMonitors, findMonitorNames, findMonitors } from './monitor-store';

/** Routes and silences match a monitor as the check `monitors.<name>`. */
export function monitorSubject(name: string): ReturnType<typeof externalSubject> {
  return externalSubject(`monitor-${name}`, checkOf('monitor', name));
}

export const monitorProblems: ProblemSource = {
  name: 'monitor',
  list: ({ sql }) => findConditions(sql),
  async recovery({ check }, { sql }) {
    const name = nameInCheck('monitor', check);
    const status = (await findMonitors(sql, [name])).get(name)?.status;
    return status?.state === 'ok' ? { text: status.output } : undefined;
  },
  subjects: async (sql) => (await findMonitorNames(sql)).map(monitorSubject),
};

async function findConditions(sql: Sql): Promise<Condition[]> {
  return (await findFailingMonitors(sql)).map(
    ({ name, status, failedAt, pingFailed, failureMessage }) => ({
      ...monitorSubject(name),
      monitor: status.about ?? { name, title: name, target: '' },
      isFlapping: status.isFlapping ?? false,
      severity: severityOfCheck(status.state),
      sinceMs: status.sinceMs,
      text: status.output,
      ...(status.state === 'unknown' && !status.hasWorked && { neverWorked: true }),
      ...((failedAt !== null || (pingFailed && status.state === 'critical')) && {
        hasResponded: true,
      }),
      ...(status.state === 'ok' &&
        failedAt !== null && {
          severity: 'critical' as const,
          sinceMs: failedAt.getTime(),
          text: failureResult(failedAt.getTime(), failureMessage).output,
        }),
    }),
  );
}
