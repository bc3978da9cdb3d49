import type { Database } from '@/server/db/database';
import type { Lifecycle } from '@/server/platform/jobs/lifecycle';
import { createComplianceService } from './compliance-service';
import { expireRuleEvents, RULE_EVENTS_RETENTION_MS } from './rule-event-store';
import { expireScores, recordScores } from './score-store';

type ComplianceModuleDeps = Parameters<typeof createComplianceService>[0] & {
  readonly database: Database;
  readonly lifecycle: Lifecycle;
};

export function openComplianceModule(deps: ComplianceModuleDeps) {
  const { database, lifecycle } = deps;
  lifecycle.onExpire('rule events', (nowMs) =>
    expireRuleEvents(database, nowMs - RULE_EVENTS_RETENTION_MS),
  );
  lifecycle.onExpire('compliance scores', async (nowMs) => {
    await recordScores(database, deps.clock.wallMs());
    await expireScores(database, nowMs);
  });
  return createComplianceService(deps);
}
