import type { Clock } from '@/common/base/clock';
import type { DocumentKind } from '@/common/protocol/node-document';
import type { Database } from '@/server/db/database';
import type { MetricService } from '@/server/metrics/metric-service';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import type { Bus } from '@/server/platform/live/bus';
import type { CheckedReport } from './checked-report';
import type { ReportWriter } from './report-writer';

export interface CommitReportsDeps {
  readonly database: Database;
  readonly writer: ReportWriter;
  readonly samples: SampleStore;
  readonly metrics: Pick<MetricService, 'publish'>;
  readonly bus: Bus;
  readonly clock: Clock;
}

/**
 * Writes reports in one transaction, then publishes their samples and updates pages.
 * @returns the new reports; duplicates change nothing
 */
export async function commitReports(
  deps: CommitReportsDeps,
  batch: readonly CheckedReport[],
): Promise<readonly CheckedReport[]> {
  const { fresh, timeline } = await deps.database.transaction(async (sql) => {
    const written = await deps.writer.write(sql, batch, deps.clock.wallMs());
    await deps.samples.journal(sql, ...written.fresh.map(({ append }) => append));
    return written;
  });
  deps.samples.apply(...fresh.map(({ append }) => append));
  for (const checked of fresh) publishUpdates(deps, checked);
  for (const entry of timeline) deps.bus.publish({ kind: 'timeline', entry });
  return fresh;
}

function publishUpdates(
  { metrics, bus }: CommitReportsDeps,
  { nodeId, report, append }: CheckedReport,
) {
  metrics.publish(nodeId, append.frames);
  bus.publish({ kind: 'node', nodeId });
  if (report.statuses.length > 0 || report.facts.length > 0) {
    bus.publish({ kind: 'collectors', nodeId });
  }
  const kinds = new Set(report.documents.map(({ kind }) => kind));
  const hasOf = (wanted: readonly DocumentKind[]) => wanted.some((kind) => kinds.has(kind));
  if (report.checks.length + report.checkEvents.length > 0 || hasOf(CHECK_DOCUMENTS)) {
    bus.publish({ kind: 'checks', nodeId });
  }
  if (report.statuses.length > 0 || hasOf(['pack', 'rules']))
    bus.deliver({ kind: 'pack-use', nodeId });
  if (report.ruleEvents.length > 0 || hasOf(['rules'])) bus.publish({ kind: 'rules', nodeId });
  if (report.memberChanges.length > 0 || hasOf(MEMBER_DOCUMENTS)) {
    bus.publish({ kind: 'members', nodeId });
  }
  if (report.groupChanges.length > 0 || hasOf(GROUP_DOCUMENTS)) {
    bus.publish({ kind: 'groups', nodeId });
  }
}

const MEMBER_DOCUMENTS = ['membership', 'round-trips'] as const;
const CHECK_DOCUMENTS = ['check', 'pack', 'pack-faults'] as const;
const GROUP_DOCUMENTS = ['groups', 'detector', 'role'] as const;
