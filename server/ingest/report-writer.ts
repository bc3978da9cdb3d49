import type { TimelineEntry } from '@/common/fleet/timeline';
import { describeRuleEvents } from '@/server/compliance/rule-title-queries';
import type { Sql } from '@/server/db/database';
import type { RecordMemberChanges } from '@/server/fleet/membership/member-event-store';
import { nodeFactsOf } from '@/server/fleet/nodes/node-facts';
import type { CollectorStore } from '@/server/monitoring/collectors/collector-store';
import { monitoringEntries } from '@/server/monitoring/monitoring-entries';
import type { NewEntry, TimelineStore } from '@/server/platform/timeline/timeline-store';
import { type CheckedReport, hasParts } from './checked-report';
import type { WriteMonitoring } from './monitoring-writer';
import { claimSequences, saveNodeFacts, saveNodeRows } from './report-store';

export interface ReportWriterDeps {
  readonly collectors: CollectorStore;
  readonly entries: TimelineStore;
  readonly writeMonitoring: WriteMonitoring;
  readonly recordMembers: RecordMemberChanges;
}

/** The result of writing a batch. */
export interface Written {
  /** The new reports. Duplicates changed nothing. */
  readonly fresh: readonly CheckedReport[];
  /** The new timeline entries. */
  readonly timeline: readonly TimelineEntry[];
}

export type ReportWriter = ReturnType<typeof createReportWriter>;

/**
 * Writes reports atomically in the caller's transaction. Routine reports share their statements.
 */
export function createReportWriter(deps: ReportWriterDeps) {
  return {
    /** @throws {NotAdmittedError} if a node was blocked or removed meanwhile */
    async write(sql: Sql, batch: readonly CheckedReport[], nowMs: number): Promise<Written> {
      const fresh: CheckedReport[] = [];
      const entries: TimelineEntry[] = [];
      for (const wave of wavesOf(batch)) {
        const reports = await claimSequences(sql, wave);
        const checkedReports = reports.map(({ checked }) => checked);
        fresh.push(...checkedReports);
        const withParts = checkedReports.filter(({ report }) => hasParts(report));
        entries.push(...(await writeParts(deps, sql, withParts)));
        await saveNodeRows(sql, reports, nowMs);
      }
      return { fresh, timeline: entries };
    },
  };
}

/**
 * Splits a batch in order, with one report per node and wave: a statement can update a row only
 * once.
 */
function wavesOf(batch: readonly CheckedReport[]): readonly CheckedReport[][] {
  const waves: CheckedReport[][] = [];
  const countOf = new Map<string, number>();
  for (const checked of batch) {
    const before = countOf.get(checked.nodeId) ?? 0;
    countOf.set(checked.nodeId, before + 1);
    const wave = waves[before];
    if (wave === undefined) waves.push([checked]);
    else wave.push(checked);
  }
  return waves;
}

/** Writes everything except samples. */
async function writeParts(
  { collectors, entries, writeMonitoring, recordMembers }: ReportWriterDeps,
  sql: Sql,
  wave: readonly CheckedReport[],
): Promise<readonly TimelineEntry[]> {
  const arrivals = wave.map(({ nodeId, report, currentEpoch }) => {
    const { atMs, epoch, sequence } = report;
    return { origin: { nodeId, atMs, epoch, sequence, currentEpoch }, report };
  });
  await collectors.saveStatuses(
    sql,
    arrivals.map(({ origin, report }) => ({ origin, items: report.statuses })),
  );
  const facts = await collectors.saveFacts(
    sql,
    arrivals.map(({ origin, report }) => ({ origin, items: report.facts })),
  );
  await saveNodeFacts(
    sql,
    facts.map(({ origin, items }) => ({ nodeId: origin.nodeId, facts: nodeFactsOf(items) })),
  );
  await writeMonitoring(sql, arrivals);
  const reported: NewEntry[] = [];
  const ofMembers: TimelineEntry[] = [];
  const described = await describeRuleEvents(
    sql,
    wave.map(({ nodeId, report }) => ({ nodeId, events: report.ruleEvents })),
  );
  for (const [index, { nodeId, report }] of wave.entries()) {
    const { ruleEvents = [], generators } = described[index] ?? {};
    const happened = [
      ...report.events,
      ...monitoringEntries({ ...report, ruleEvents }, generators),
    ];
    reported.push(...happened.map((entry) => ({ ...entry, nodeId, actor: 'agent' })));
    ofMembers.push(...(await recordMembers(sql, nodeId, report.memberChanges)));
  }
  return [...(await entries.add(sql, reported)), ...ofMembers];
}
