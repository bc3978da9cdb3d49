import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { kindsOf, type TimelineFilter } from '@/common/fleet/timeline';
import type { SqlValue } from '@/server/db/database';
import { groupSetSql, ZONE_OF_NODE } from '@/server/db/node-sql';

/**
 * Conditions on "TimelineEntry" aliased as `entry`.
 * @param values the statement's parameters, to which new ones are appended
 * @throws {AppError} INVALID for an invalid group expression, with its position
 */
export function timelineFilterSql(filter: TimelineFilter, values: SqlValue[]): string {
  const { nodeId, about, topics = [], group, zone, fromMs, untilMs } = filter;
  const value = (given: SqlValue) => `$${values.push(given)}`;
  const conditions = ['TRUE'];
  if (nodeId !== undefined) conditions.push(`entry."nodeId" = ${value(nodeId)}`);
  if (about !== undefined) conditions.push(`entry.subject = ${value(about)}`);
  if (topics.length > 0) conditions.push(`entry.kind = ANY(${value(kindsOf(topics))}::text[])`);
  if (fromMs !== undefined) conditions.push(`entry.at >= ${value(new Date(fromMs))}`);
  if (untilMs !== undefined) conditions.push(`entry.at <= ${value(new Date(untilMs))}`);
  const ofNode: string[] = [];
  if (group !== undefined) ofNode.push(groupSetSql(readGroupSet(group), values));
  if (zone !== undefined) ofNode.push(`${ZONE_OF_NODE} = ${value(zone)}`);
  if (ofNode.length > 0) {
    conditions.push(`entry."nodeId" IN (SELECT id FROM "Node" WHERE ${ofNode.join(' AND ')})`);
  }
  return conditions.join(' AND ');
}
