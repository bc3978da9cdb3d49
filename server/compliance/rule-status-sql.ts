import {
  type ResultFilter,
  RULE_STATUSES,
  WAIVABLE_STATES,
} from '@/common/compliance/compliance-view';
import { fingerprintSql } from '@/server/db/fingerprinted-read';
import { HAS_AGENT } from '@/server/fleet/nodes/status-sql';

const WAIVABLE = WAIVABLE_STATES.map((state) => `'${state}'`).join(', ');

const REPORTED = `SELECT id, name, "memberOf", zone, ("lastReportAt" >= $1) IS TRUE AS reports
  FROM "Node" WHERE admission = 'active' AND ${HAS_AGENT}`;
const WAIVED = 'FROM "RuleWaiver" WHERE "endedAt" IS NULL AND "expiresAt" > $2';

/**
 * SQL for the status of every rule on every admitted node. `$1` is the staleness cutoff and `$2` is
 * now. Reporting nodes and active waivers are computed once rather than per rule.
 */
export const RULE_STATUS_SQL = `(
  WITH reported AS MATERIALIZED (${REPORTED}),
  waived AS MATERIALIZED (SELECT rules, rule, "nodeId", "group" ${WAIVED})
  SELECT one."nodeId", one.rules, one.rule, one.state, one.since, reported.name, reported."memberOf", reported.zone,
    CASE WHEN one.state = 'not-eligible' THEN one.state
         WHEN NOT reported.reports THEN 'no-report'
         WHEN one.state IN (${WAIVABLE}) AND EXISTS (SELECT FROM waived
           WHERE waived.rules = one.rules AND waived.rule IN ('', one.rule)
             AND waived."nodeId" IN ('', one."nodeId")
             AND (waived."group" = '' OR waived."group" = ANY (reported."memberOf"))) THEN 'waived'
         ELSE one.state END AS standing
  FROM "NodeRule" one JOIN reported ON reported.id = one."nodeId") standing_rules`;

/**
 * Changes with any status in `RULE_STATUS_SQL`, and has its parameters. "NodeRule" is written with
 * the far fewer documents that it indexes, and `xmin` changes with every write to one.
 */
export const RULE_STATUS_FINGERPRINT_SQL = `SELECT ARRAY[
  (SELECT ${fingerprintSql('id, "memberOf", reports')} FROM (${REPORTED}) reported),
  (SELECT ${fingerprintSql('id')} ${WAIVED}),
  (SELECT ${fingerprintSql('"nodeId", key, xmin')} FROM "NodeDocument" WHERE kind = 'rules')
]::text AS fingerprint`;

/** The opposite of `parseGeneratorId`, for a column `rules`. */
const IS_RULE_SQL = `(split_part(rules, '.', 2) <> 'generators' OR split_part(rules, '.', 3) = '')`;

/** `RULE_STATUS_SQL` with a condition. `$3` and `$4` are the values of `filterValues`. */
export const FILTERED_STATUS_SQL = `${RULE_STATUS_SQL}
  WHERE (NOT $3::boolean OR ${IS_RULE_SQL}) AND ($4::text = '' OR $4 = ANY("memberOf"))`;

export function filterValues({ rulesOnly = false, group = '' }: ResultFilter): [boolean, string] {
  return [rulesOnly, group];
}

/** SQL for a status's position in `RULE_STATUSES`. */
export function rankOf(status: string): string {
  const ranks = RULE_STATUSES.map((one, rank) => `WHEN '${one}' THEN ${rank}`);
  return `CASE ${status} ${ranks.join(' ')} END`;
}
