import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { kindsOf, type TimelineFilter } from '@/common/fleet/timeline';
import type { SqlValue } from '@/server/db/database';
import { groupSetSql, ZONE_OF_NODE } from '@/server/db/node-sql';

/**
 * Conditions on rows of "TimelineEntry" `entry`.
 * @param values of the statement so far; those that the conditions take are added to them
 * @throws {AppError} INVALID for a group set that is none, with the place in its text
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
