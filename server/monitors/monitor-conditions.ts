import { type Condition, severityOfCheck } from '@/common/alerting/alert';
import { MONITOR_PACK } from '@/common/monitoring/monitor-path';
import { failureResult } from '@/common/monitoring/monitor-state';
import { aboutNoNode } from '@/server/alerting/external-condition-queries';
import type { Sql } from '@/server/db/database';
import { findFailingMonitors } from './monitor-store';

export const MONITOR_KEY_PREFIX = 'external:monitor-';

/** Routes and silences match a monitor as the check `monitors.<name>`. */
export function monitorSubject(name: string): ReturnType<typeof aboutNoNode> {
  return aboutNoNode(MONITOR_KEY_PREFIX + name, `${MONITOR_PACK}.${name}`);
}

export async function findMonitorConditions(sql: Sql): Promise<Condition[]> {
  return (await findFailingMonitors(sql)).map(({ name, status, failedAt, pingFailed }) => ({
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
        text: failureResult(failedAt.getTime()).output,
      }),
  }));
}
