import type { TimelineEntry } from '@/common/domain/timeline';
import type { CollectorStore } from '../collectors/collector-store';
import { findGenerators } from '../compliance/rule-event-store';
import type { Sql } from '../db/database';
import type { RecordMemberChanges } from '../membership/member-event-store';
import { monitoringEntries } from '../monitoring/monitoring-entries';
import type { WriteMonitoring } from '../monitoring/monitoring-writer';
import type { NewEntry, TimelineStore } from '../timeline/timeline-store';
import { type CheckedReport, hasParts } from './checked-report';
import { type NodeFacts, nodeFactsOf } from './node-facts';
import { type NewReport, saveNodeRows } from './node-rows';

export interface ReportWriterDeps {
  readonly collectors: CollectorStore;
  readonly entries: TimelineStore;
  readonly writeMonitoring: WriteMonitoring;
  readonly recordMembers: RecordMemberChanges;
}

/** What came of writing some reports. */
export interface Written {
  /** The others were here already and changed nothing. */
  readonly fresh: readonly CheckedReport[];
  /** What the timeline gained. */
  readonly told: readonly TimelineEntry[];
}

export type ReportWriter = ReturnType<typeof createReportWriter>;

/**
 * Writes reports within a transaction of the caller: all of them, or nothing. Most reports hold samples
 * and nothing else: these cost two statements for all of them together, not for each.
 */
export function createReportWriter(deps: ReportWriterDeps) {
  return {
    /** @throws {NotAdmittedError} when a node was shut out or removed meanwhile */
    async write(sql: Sql, batch: readonly CheckedReport[], nowMs: number): Promise<Written> {
      const fresh: CheckedReport[] = [];
      const told: TimelineEntry[] = [];
      for (const wave of wavesOf(batch)) {
        const reports = await claim(sql, wave);
        const news = reports.map(({ checked }) => checked);
        fresh.push(...news);
        const withParts = news.filter(({ report }) => hasParts(report));
        told.push(...(await writeParts(deps, sql, withParts)));
        await saveNodeRows(sql, reports, nowMs);
      }
      return { fresh, told };
    },
  };
}

/** Each with one report of a node at most, in the order in which they came: a statement may touch a row once. */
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

/** @returns those that were not here yet */
async function claim(sql: Sql, wave: readonly CheckedReport[]): Promise<readonly NewReport[]> {
  const { rows } = await sql.query<{ nodeId: string; last: bigint }>(
    `INSERT INTO "AgentEpoch" AS known ("nodeId", epoch, received)
     SELECT said.id, said.epoch, int8multirange(int8range(said.sequence, said.sequence, '[]'))
     FROM unnest($1::text[], $2::text[], $3::int8[]) AS said(id, epoch, sequence)
     ON CONFLICT ("nodeId", epoch) DO UPDATE
     SET received = known.received + excluded.received, "lastAt" = now()
     WHERE NOT known.received @> excluded.received
     RETURNING "nodeId", (upper(received) - 1)::int8 AS last`,
    [
      wave.map(({ nodeId }) => nodeId),
      wave.map(({ report }) => report.epoch),
      wave.map(({ report }) => report.sequence),
    ],
  );
  const lastOf = new Map(rows.map(({ nodeId, last }) => [nodeId, Number(last)]));
  return wave.flatMap((checked) => {
    const { nodeId, report, currentEpoch } = checked;
    const last = lastOf.get(nodeId);
    if (last === undefined) return [];
    return [{ checked, isNewest: report.epoch === currentEpoch && last === report.sequence }];
  });
}

/** All of reports but their samples. */
async function writeParts(
  { collectors, entries, writeMonitoring, recordMembers }: ReportWriterDeps,
  sql: Sql,
  wave: readonly CheckedReport[],
): Promise<readonly TimelineEntry[]> {
  const arrivals = wave.map(({ nodeId, report, currentEpoch }) => {
    const { atMs, epoch, sequence } = report;
    return { origin: { nodeId, atMs, epoch, sequence, currentEpoch }, report };
  });
  for (const { origin, report } of arrivals) {
    await collectors.saveStatuses(sql, origin, report.statuses);
    const facts = await collectors.saveFacts(sql, origin, report.facts);
    await saveNodeFacts(sql, origin.nodeId, nodeFactsOf(facts));
  }
  await writeMonitoring(sql, arrivals);
  const told: NewEntry[] = [];
  const ofMembers: TimelineEntry[] = [];
  for (const { nodeId, report } of wave) {
    const generators = await findGenerators(sql, nodeId, report.ruleEvents);
    const happened = [...report.events, ...monitoringEntries(report, generators)];
    told.push(...happened.map((entry) => ({ ...entry, nodeId, actor: 'agent' })));
    ofMembers.push(...(await recordMembers(sql, nodeId, report.memberChanges)));
  }
  return [...(await entries.add(sql, told)), ...ofMembers];
}

/** Facts that are the newest of their collector hold until there are others, whenever they came. */
async function saveNodeFacts(sql: Sql, nodeId: string, facts: NodeFacts): Promise<void> {
  const columns = Object.entries(facts);
  if (columns.length === 0) return;
  const assignments = columns.map(([name], index) => `"${name}" = $${index + 2}`).join(', ');
  await sql.query(`UPDATE "Node" SET ${assignments} WHERE id = $1`, [
    nodeId,
    ...columns.map(([, value]) => value),
  ]);
}
