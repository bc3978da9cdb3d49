import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { STALE_AFTER_MS } from '@/common/fleet/node';
import type { CheckFilter } from '@/common/monitoring/check-query';
import type { SqlValue } from '@/server/db/database';
import { groupSetSql } from '@/server/db/node-sql';
import { isLiveSql } from '@/server/fleet/nodes/status-sql';
import { LAST_PROBLEM } from './check-row';
import { allChecksSql } from './inactive-check-sql';
import { has, type NameMatches } from './name-search-queries';

/** Conditions and parameters for a statement over "NodeCheck" c and "Node" n. */
export interface FilterSql {
  readonly values: SqlValue[];
  /** The FROM item for c. */
  readonly checks: string;
  /** SQL for whether the node is reporting. It adds a parameter on first use. */
  readonly reports: () => string;
  /** Conditions on the node. */
  readonly ofNode: readonly string[];
  /** Conditions on the check or on both tables; empty if node rows are enough. */
  readonly ofCheck: readonly string[];
}

/**
 * @param named the matches of the search text; see `findNamed`
 * @throws {ExpressionError} for an invalid group expression
 */
export function filterSql(filter: CheckFilter, nowMs: number, named: NameMatches): FilterSql {
  const values: SqlValue[] = [];
  const value = (given: SqlValue) => `$${values.push(given)}`;
  let staleBefore: string | undefined;
  const reports = () => {
    staleBefore ??= value(new Date(nowMs - STALE_AFTER_MS));
    return isLiveSql({ node: 'n', staleBefore });
  };
  const ofNode: string[] = [];
  const ofCheck: string[] = [];
  if (filter.group.trim() !== '') ofNode.push(groupSetSql(readGroupSet(filter.group), values));
  if (filter.nodeId !== undefined) ofNode.push(`n.id = ${value(filter.nodeId)}`);
  if (filter.silent !== 'any')
    ofNode.push(filter.silent === 'none' ? reports() : `NOT ${reports()}`);
  const check = filter.check === undefined ? undefined : value(filter.check);
  if (check !== undefined) ofCheck.push(`c."check" = ${check}`);
  if (filter.pack !== undefined) ofCheck.push(`c.pack = ${value(filter.pack)}`);
  if (filter.query !== '') ofCheck.push(textSql(named, value, filter.query));
  if (filter.all) ofCheck.push('TRUE');
  const checks = filter.all ? allChecksSql(check) : '"NodeCheck"';
  return { values, checks, reports, ofNode, ofCheck };
}

export function applies({ all }: CheckFilter): string {
  return all ? 'TRUE' : 'c.applies';
}

/** Joins conditions with AND. An empty list is true. */
export function every(conditions: readonly string[]): string {
  return conditions.length === 0 ? 'TRUE' : conditions.join(' AND ');
}

/**
 * Substring search in check names, node names, hostnames and failing output. OK output is skipped,
 * because it is uninformative and makes up most rows.
 */
function textSql(
  { nodeIds, checks }: NameMatches,
  value: (given: SqlValue) => string,
  text: string,
) {
  const alternatives = [`(c.rank <= ${LAST_PROBLEM} AND ${has('c.output', value(text))})`];
  if (nodeIds.length > 0) alternatives.push(`c."nodeId" = ANY(${value([...nodeIds])}::text[])`);
  if (checks.length > 0) alternatives.push(`c."check" = ANY(${value([...checks])}::text[])`);
  return `(${alternatives.join(' OR ')})`;
}
