import { rankOf } from '@/common/base/check-counts';
import type { ReportedCheckStatus } from '@/common/monitoring/check-status';
import type { STATUS_COLUMNS } from './check-columns';

/** @returns the values of its entry; undefined for a status that needs a row */
export function inactiveValues(status: ReportedCheckStatus): readonly unknown[] | undefined {
  if (status.applies || status.state !== 'pending') return undefined;
  const details = [
    ...[status.output, status.isFlapping, status.changePercent, status.soft, status.items?.length],
    ...[status.neverWorked, status.reasonCode, status.failedCollector, status.explanationJson],
    ...[status.lastResultMs !== null, status.durationMs !== null],
  ];
  if (details.some(Boolean)) return undefined;
  return [Math.trunc(status.sinceMs), status.reason, ...(status.items ? [[]] : [])];
}

type Column =
  keyof typeof STATUS_COLUMNS | 'nodeId' | 'check' | 'pack' | 'rank' | 'softSince' | 'explanation';

const FROM_ENTRY: Readonly<Record<Column, string>> = {
  nodeId: '"nodeId"',
  check: 'key',
  pack: `split_part(key, '.', 1)`,
  state: `'pending'::text`,
  rank: `${rankOf('pending')}::int2`,
  since: 'to_timestamp((value -> 2)::float8 / 1000)::timestamptz(3)',
  applies: 'false',
  reason: 'value ->> 3',
  items: 'value -> 4',
  output: `''::text`,
  isFlapping: 'false',
  neverWorked: 'false',
  changePercent: '0::float4',
  softState: 'NULL::text',
  softAttempt: 'NULL::int4',
  softSince: 'NULL::timestamptz',
  lastResultAt: 'NULL::timestamptz',
  durationMs: 'NULL::float4',
  reasonCode: 'NULL::text',
  failedCollector: 'NULL::text',
  explanation: 'NULL::jsonb',
};

/**
 * "NodeCheck" with the checks that do not apply, as a FROM item; see `inactive-store.ts`. Filter
 * its nodes by values or in a correlated subquery.
 * @param check SQL for the only check that the caller selects, which saves reading the others
 */
export function allChecksSql(check?: string): string {
  const entries =
    check === undefined
      ? 'jsonb_each(entries)'
      : `LATERAL (SELECT ${check}::text AS key, entries -> ${check}::text AS value OFFSET 0)`;
  return `(SELECT "${Object.keys(FROM_ENTRY).join('", "')}" FROM "NodeCheck"
    UNION ALL
    SELECT ${Object.values(FROM_ENTRY).join(', ')} FROM "NodeInactive" inactive, ${entries} entry
    WHERE kind = 'check' AND value IS NOT NULL AND NOT EXISTS (
      SELECT FROM "NodeCheck" own WHERE own."nodeId" = inactive."nodeId" AND own."check" = key))`;
}
