import { type HistoryLane, LANE_STEPS, type LaneRow } from '@/common/admin/history-entry';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { kindsOf, type TimelineEntry, type TimelineKind } from '@/common/fleet/timeline';
import type { Sql, SqlValue } from '@/server/db/database';
import { groupSetSql, ZONE_OF_NODE } from '@/server/db/node-sql';
import { checkSubject, SUBJECT_SQL } from '@/server/platform/timeline/subjects';
import {
  ENTRY_COLUMNS,
  type EntryRow,
  entryOf,
  timelineFilterSql,
} from '@/server/platform/timeline/timeline-store';
import type { Concern, EventSelection } from './event-selection';

const EVENTS = `"TimelineEntry" entry LEFT JOIN "Node" node ON node.id = entry."nodeId"`;

const HOST_CHANGES: readonly TimelineKind[] = [
  ...kindsOf(['host', 'execution']),
  'rule-fixed',
  'generator-wrote',
];
/** What happens to a node concerns each of its services. */
const SERVICE_NODE_KINDS: readonly TimelineKind[] = [
  ...kindsOf(['host']),
  'host-rebooted',
  'node-silent',
  'node-returned',
  'member-died',
  'member-returned',
  'member-left',
];

/** Appends a statement's parameter, and returns its placeholder. */
type AddValue = (value: SqlValue) => string;

/** Newest first. */
export async function findEvents(
  sql: Sql,
  selection: EventSelection,
  { before, limit }: { readonly before: string | undefined; readonly limit: number },
): Promise<TimelineEntry[]> {
  const values: SqlValue[] = [limit, before === undefined ? null : BigInt(before)];
  const { rows } = await sql.query<EntryRow>(
    `SELECT ${ENTRY_COLUMNS} FROM ${EVENTS}
     WHERE ($2::int8 IS NULL
         OR (entry.at, entry.id) < (SELECT at, id FROM "TimelineEntry" WHERE id = $2))
       AND ${selectionSql(selection, values)}
     ORDER BY entry.at DESC, entry.id DESC LIMIT $1`,
    values,
  );
  return rows.map(entryOf);
}

export async function countEvents(
  sql: Sql,
  selection: EventSelection,
  { fromMs, toMs }: Pick<HistoryLane, 'fromMs' | 'toMs'>,
): Promise<HistoryLane> {
  const values: SqlValue[] = [fromMs, (toMs - fromMs) / LANE_STEPS, HOST_CHANGES];
  const { rows } = await sql.query<{ row: LaneRow; step: number; count: number }>(
    `SELECT CASE WHEN entry.kind LIKE 'incident-%' THEN 'alerts'
         WHEN entry.kind = 'configuration-pushed' AND entry."nodeId" IS NULL THEN 'deployments'
         WHEN entry.kind = ANY($3::text[]) THEN 'hosts' ELSE 'other' END AS row,
       least(floor((extract(epoch FROM entry.at) * 1000 - $1::float8) / $2::float8),
         ${LANE_STEPS - 1})::int4 AS step,
       count(*)::int4 AS count
     FROM ${EVENTS} WHERE ${selectionSql({ ...selection, fromMs, untilMs: toMs }, values)}
     GROUP BY 1, 2 ORDER BY 1, 2`,
    values,
  );
  return { fromMs, toMs, cells: rows };
}

/** @throws {AppError} INVALID for an invalid group expression */
function selectionSql(selection: EventSelection, values: SqlValue[]): string {
  const { nodeId, group, zone, query, concerns, ...filter } = selection;
  const value: AddValue = (given) => `$${values.push(given)}`;
  const conditions = [
    timelineFilterSql(filter, values),
    ...concerns.map((concern) => concernSql(concern, value)),
  ];
  const ofNode: string[] = [];
  if (nodeId !== undefined) ofNode.push(`id = ${value(nodeId)}`);
  if (group !== undefined) ofNode.push(groupSetSql(readGroupSet(group), values));
  if (zone !== undefined) ofNode.push(`${ZONE_OF_NODE} = ${value(zone)}`);
  if (ofNode.length > 0) conditions.push(nodesSql(`FROM "Node" WHERE ${ofNode.join(' AND ')}`));
  if (query !== undefined)
    conditions.push(`strpos(lower(concat_ws(' ', node.name, entry.text, entry.summary, entry.actor)),
      lower(${value(query)})) > 0`);
  return conditions.join(' AND ');
}

/** The nodes' own events, the alerts that they share with others, and the revisions for them. */
function nodesSql(nodes: string): string {
  return `(entry."nodeId" IN (SELECT id ${nodes})
    OR ${incidentsSql(`"nodeId" IN (SELECT id ${nodes})`)}
    OR entry.kind = 'configuration-pushed' AND entry."nodeId" IS NULL
      AND entry.at >= (SELECT min("enrolledAt") ${nodes})
      AND (split_part(${SUBJECT_SQL}, ' ', 3) = 'global'
        OR split_part(${SUBJECT_SQL}, ' ', 3) IN (SELECT 'zone:' || ${ZONE_OF_NODE} ${nodes})))`;
}

/** @param member a condition on "AlertMember" */
function incidentsSql(member: string): string {
  return `entry.kind IN ('incident-opened', 'incident-closed', 'incident-taken') AND ${SUBJECT_SQL} IN (
    SELECT 'incident ' || "incidentId" FROM "AlertMember" WHERE ${member})`;
}

function concernSql({ checks, revisions, service }: Concern, value: AddValue): string {
  const list = (items: readonly string[]): string => `ANY(${value(items)}::text[])`;
  const ofRevisions = `entry.kind = 'configuration-pushed' AND ${SUBJECT_SQL} = ${list(revisions)}`;
  const ofChecks = `entry.kind = 'check-state' AND ${SUBJECT_SQL} = ${list(checks.map(checkSubject))}`;
  const isOfCheck = `"check" = ${list(checks)}`;
  if (service === undefined) return `(${ofRevisions} OR ${ofChecks} OR ${incidentsSql(isOfCheck)})`;
  const nodes = list(service.nodeIds);
  const rules = list(service.packs.map((pack) => `rules ${pack}`));
  const member = `"nodeId" = ${nodes} AND (${isOfCheck} OR key = 'node:' || "nodeId")
    OR condition -> 'traits' ->> 'service' = ${value(service.name)}`;
  return `(${ofRevisions} OR ${incidentsSql(member)}
    OR split_part(entry.subject, '.', 1) = ${rules}
    OR entry."nodeId" = ${nodes} AND (${ofChecks} OR entry.kind = ${list(SERVICE_NODE_KINDS)}))`;
}
