import type { AlertSubject } from '@/common/alerting/alert';
import type { AlertMatcher } from '@/common/alerting/alert-matcher';
import { compileMatcher } from '@/common/alerting/engine/matcher';
import type { SilencePreview } from '@/common/alerting/silence-view';
import type { Sql } from '@/server/db/database';
import { DeployedRules } from '@/server/metric-rules/deployed-rules';
import { monitorSubject } from '@/server/monitors/monitor-conditions';
import { ROLE_PREFIX } from '@/server/monitors/monitor-store';
import { aboutNoNode, ruleCheck } from '../external-condition-queries';
import { countNodes } from './silence-store';

/** What a matcher covers, whether or not it is failing. */
export async function countScope(
  sql: Sql,
  matcher: AlertMatcher,
): Promise<Pick<SilencePreview, 'nodes' | 'monitors' | 'metricRules'>> {
  const matches = compileMatcher({ ...matcher, severities: [] });
  const isCovered = (subject: AlertSubject): boolean =>
    matches({ ...subject, severity: 'ok', sinceMs: 0, text: '', isFlapping: false }, 'ok');
  const monitors = await sql.query<{ name: string }>(
    'SELECT name FROM "Monitor" WHERE NOT starts_with(name, $1)',
    [ROLE_PREFIX],
  );
  const rules = (await new DeployedRules(sql).groups()).flatMap((group) => group.rules);
  return {
    nodes: await countNodes(sql, matcher),
    monitors: monitors.rows.filter(({ name }) => isCovered(monitorSubject(name))).length,
    metricRules: rules.filter(
      ({ type, name }) => type === 'alerting' && isCovered(aboutNoNode('', ruleCheck(name))),
    ).length,
  };
}
