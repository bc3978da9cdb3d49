import type { Sql } from '@/server/db/database';
import type { NodeFacts } from '@/server/fleet/nodes/node-facts';
import { type CheckedReport, NotAdmittedError } from './checked-report';
import { fullestDisk, type VitalValues } from './vitals';

/** A new report, and whether it is the node's latest. */
export interface NewReport {
  readonly checked: CheckedReport;
  readonly isNewest: boolean;
}

/**
 * Updates report times and vitals in one statement. A backfilled report proves liveness, but its
 * vitals are outdated.
 * @param reports at most one per node
 * @throws {NotAdmittedError} if a node was blocked or removed meanwhile
 */
export async function saveNodeRows(
  sql: Sql,
  reports: readonly NewReport[],
  nowMs: number,
): Promise<void> {
  if (reports.length === 0) return;
  const { rows } = await sql.query<{ admission: string }>(SAVE, [
    JSON.stringify(reports.map(rowOf)),
    new Date(nowMs),
    reports.map(({ checked }) => checked.nodeId),
  ]);
  const active = rows.filter(({ admission }) => admission === 'active').length;
  if (active < reports.length) throw new NotAdmittedError();
}

function rowOf({ checked: { nodeId, report, vitals }, isNewest }: NewReport) {
  const { appliedRevision, statuses } = report;
  const row = { id: nodeId, appliedRevision, hasStatuses: statuses.length > 0 };
  return isNewest ? { ...row, ...vitalColumns(vitals) } : row;
}

function vitalColumns({ disks, ...plain }: VitalValues) {
  const disk = fullestDisk({ disks });
  if (disk === undefined) return plain;
  return {
    ...plain,
    diskPercent: disk.percent,
    diskMount: disk.mount,
    diskTotalBytes: disk.totalBytes,
    diskUsedBytes: disk.usedBytes,
  };
}

/** Columns that keep their value if a report omits them. */
const VITALS = [
  'cpuPercent',
  'memoryPercent',
  'memoryTotalBytes',
  'load1',
  'uptimeSeconds',
  'cpuCount',
];
/** Updated together, because they describe one file system. */
const DISK = ['diskPercent', 'diskTotalBytes', 'diskUsedBytes', 'diskMount'];

/**
 * IDs are passed twice, because PostgreSQL cannot estimate a function's rows and would scan all
 * nodes. Admission is not filtered here, because a low estimate causes a nested loop.
 */
const SAVE = `
  UPDATE "Node" node SET "lastReportAt" = greatest(node."lastReportAt", $2),
    "appliedRevision" = greatest(node."appliedRevision", said."appliedRevision"),
    "collectorsFailing" = CASE WHEN said."hasStatuses" THEN (SELECT count(*) FROM "NodeCollector"
      WHERE "nodeId" = node.id AND state IN ('error', 'missing-configuration'))
      ELSE node."collectorsFailing" END,
    ${VITALS.map((name) => `"${name}" = coalesce(said."${name}", node."${name}")`).join(', ')},
    ${DISK.map((name) => `"${name}" = CASE WHEN said."diskMount" IS NULL THEN node."${name}" ELSE said."${name}" END`).join(', ')}
  FROM json_to_recordset($1::json) AS said(id text, "appliedRevision" int4, "hasStatuses" bool,
    "cpuPercent" float8, "memoryPercent" float8, "memoryTotalBytes" float8, load1 float8,
    "uptimeSeconds" float8, "cpuCount" int4, "diskPercent" float8, "diskTotalBytes" float8,
    "diskUsedBytes" float8, "diskMount" text)
  WHERE node.id = said.id AND node.id = ANY($3::text[])
  RETURNING node.admission`;

/**
 * Also locks the nodes that report statuses. A status moves between two tables, and another server
 * may be committing a report of an earlier session.
 * @returns the reports that are not duplicates
 */
export async function claimSequences(
  sql: Sql,
  wave: readonly CheckedReport[],
): Promise<readonly NewReport[]> {
  const { rows } = await sql.query<{ nodeId: string; last: bigint }>(
    `INSERT INTO "AgentEpoch" AS known ("nodeId", epoch, received)
     SELECT said.id, said.epoch, int8multirange(int8range(said.sequence, said.sequence, '[]'))
     FROM unnest($1::text[], $2::text[], $3::int8[]) AS said(id, epoch, sequence)
     WHERE (SELECT count(*) >= 0 FROM (
       SELECT FROM "Node" WHERE id = ANY($4::text[]) ORDER BY id FOR NO KEY UPDATE) locked)
     ON CONFLICT ("nodeId", epoch) DO UPDATE
     SET received = known.received + excluded.received, "lastAt" = now()
     WHERE NOT known.received @> excluded.received
     RETURNING "nodeId", (upper(received) - 1)::int8 AS last`,
    [
      wave.map(({ nodeId }) => nodeId),
      wave.map(({ report }) => report.epoch),
      wave.map(({ report }) => report.sequence),
      wave
        .filter(({ report }) => report.checks.length + report.statuses.length > 0)
        .map(({ nodeId }) => nodeId),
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

/** A collector's latest facts stay valid until replaced, regardless of when they arrived. */
export async function saveNodeFacts(
  sql: Sql,
  reported: readonly { readonly nodeId: string; readonly facts: NodeFacts }[],
): Promise<void> {
  const rows = reported
    .filter(({ facts }) => Object.keys(facts).length > 0)
    .map(({ nodeId, facts }) => ({ id: nodeId, ...facts }));
  if (rows.length === 0) return;
  await sql.query(
    `UPDATE "Node" node
     SET ${FACTS.map((name) => `${name} = coalesce(reported.${name}, node.${name})`).join(', ')}
     FROM json_to_recordset($1::json)
       AS reported(id text, os text, kernel text, architecture text, addresses text[])
     WHERE node.id = reported.id AND node.id = ANY($2::text[])`,
    [JSON.stringify(rows), rows.map(({ id }) => id)],
  );
}

const FACTS: readonly (keyof NodeFacts)[] = ['os', 'kernel', 'architecture', 'addresses'];
