import type { HealthCount } from '@/common/alerting/problem-summary';
import type { CheckCounts } from '@/common/base/check-counts';
import { CLOCK_SKEW_MS_MAX, STALE_AFTER_MS } from '@/common/fleet/node';
import type { Sql } from '@/server/db/database';
import { type FingerprintedSource, fingerprintSql } from '@/server/db/fingerprinted-read';
import { type FleetHealth, findFleetHealth } from '@/server/fleet/nodes/fleet-queries';
import { FAILING_ITEMS, OPEN_PROBLEMS } from '@/server/fleet/nodes/handling-queries';
import { findMaintained, type HealthMoment } from '@/server/fleet/nodes/node-health-queries';
import { statusSql } from '@/server/fleet/nodes/status-sql';
import { countChecks } from '@/server/monitoring/checks/check-count-queries';
import {
  countHandledChecks,
  type FleetProblem,
  findProblems,
} from '@/server/monitoring/checks/check-list-queries';
import { LAST_PROBLEM } from '@/server/monitoring/checks/check-row';
import { EVERYTHING } from '@/server/monitoring/checks/check-service';
import { findOtherProblems, type OtherProblem } from './summary-queries';

/** What is aggregated over all nodes, checks and alerts. `FINGERPRINT` must cover its inputs. */
export interface FleetSummary {
  readonly nodes: FleetHealth;
  readonly checks: CheckCounts;
  readonly handledChecks: readonly HealthCount[];
  /** Their outputs may be outdated; see `findOutputs`. */
  readonly problems: readonly FleetProblem[];
  readonly problemsByHandling: readonly FleetProblem[];
  readonly otherProblems: readonly OtherProblem[];
}

/** Omits vitals, report times and texts, so that a report without a change of state keeps it. */
const FINGERPRINT = `SELECT ARRAY[
  (SELECT ${fingerprintSql(`id, name, ${statusSql({ staleBefore: '$1' })}, "checkCounts",
     "collectorsFailing", abs("clockSkewMs") > ${CLOCK_SKEW_MS_MAX},
     "lastReportAt" IS NULL, "deviceState" IS NULL`)} FROM "Node"),
  (SELECT ${fingerprintSql('"nodeId", collector')}
   FROM "NodeCollector" WHERE state = 'missing-configuration'),
  (SELECT ${fingerprintSql(`"nodeId", "check", rank, since,
     jsonb_array_length(jsonb_path_query_array(items, ${FAILING_ITEMS}))`)}
   FROM "NodeCheck" WHERE applies AND rank <= ${LAST_PROBLEM}),
  (SELECT ${fingerprintSql(`"incidentId", key, "nodeId", "check", severity, handling,
     hold ->> 'parent', condition -> 'continuedItems'`)} FROM ${OPEN_PROBLEMS} problem)
]::text AS fingerprint`;

export function fleetSummaryAt(moment: HealthMoment): FingerprintedSource<FleetSummary> {
  return {
    async fingerprint(sql) {
      const { rows } = await sql.query(FINGERPRINT, [new Date(moment.nowMs - STALE_AFTER_MS)]);
      return JSON.stringify([rows, await findMaintained(sql, moment)]);
    },
    read: (sql) => findFleetSummary(sql, moment),
  };
}

async function findFleetSummary(sql: Sql, moment: HealthMoment): Promise<FleetSummary> {
  const { nowMs } = moment;
  const handledChecks = await countHandledChecks(sql, nowMs);
  const problems = await findProblems(sql, nowMs);
  return {
    nodes: await findFleetHealth(sql, moment),
    checks: (await countChecks(sql, EVERYTHING, nowMs)).counts,
    handledChecks,
    problems,
    problemsByHandling: handledChecks.length > 0 ? await findProblems(sql, nowMs, true) : problems,
    otherProblems: await findOtherProblems(sql, nowMs),
  };
}
