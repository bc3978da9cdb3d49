import type { PastCompliance } from '@/common/admin/history-view';
import {
  byLeastCompliant,
  NO_RULES,
  RESULTS_VALID_MS,
  type RuleStatusName,
  sumOfRules,
} from '@/common/compliance/compliance-view';
import { parseGeneratorId } from '@/common/compliance/generator-id';
import { withTitles } from '@/server/compliance/rule-title-queries';
import { findWaiversAt } from '@/server/compliance/waiver-store';
import type { Sql } from '@/server/db/database';
import { findStatusesAt } from '@/server/fleet/nodes/node-event-store';
import { evaluateResults, type NodeResults, type ReportedResult } from './node-results';
import { findSnapshots } from './snapshot-store';

/** The rule status of all nodes at a past time. */
export async function rulesAt(
  sql: Sql,
  atMs: number,
  rulesOnly: boolean,
): Promise<Pick<PastCompliance, 'counts' | 'rows'>> {
  const waivers = await findWaiversAt(sql, atMs);
  const counts = new Map<string, Record<RuleStatusName, number>>();
  for (const node of await resultsAt(sql, atMs)) {
    for (const { rules, rule, status } of evaluateResults(node, waivers)) {
      const ofRule = counts.get(`${rules} ${rule}`) ?? { ...NO_RULES };
      counts.set(`${rules} ${rule}`, ofRule);
      ofRule[status] += 1;
    }
  }
  const rows = [...counts]
    .map(([key, counts]) => ({ ...placeOf(key), counts }))
    .filter(({ rules }) => !rulesOnly || !parseGeneratorId(rules));
  return { counts: sumOfRules(rows), rows: await withTitles(sql, rows.sort(byLeastCompliant)) };
}

/**
 * The recorded nodes and their rule states at a past time, without titles or evidence.
 * @param nodeIds defaults to all nodes
 */
export async function resultsAt(
  sql: Sql,
  atMs: number,
  nodeIds?: readonly string[],
): Promise<NodeResults[]> {
  const statuses = await findStatusesAt(sql, atMs, nodeIds);
  const earlier = await findStatusesAt(sql, atMs - RESULTS_VALID_MS, nodeIds);
  const groups = await findSnapshots(sql, 'groups', atMs, nodeIds);
  const rules = await findSnapshots(sql, 'rules', atMs, nodeIds);
  return [...(await findSnapshots(sql, 'node', atMs, nodeIds))].map(([id, { entries }]) => ({
    id,
    name: entries.get('name') ?? id,
    admission: entries.get('admission') ?? '',
    groups: [...(groups.get(id)?.entries.keys() ?? [])],
    // A node has no status only in the seconds after its first report.
    hasReported: (statuses.get(id) ?? 'live') === 'live' || earlier.get(id) === 'live',
    lastReportMs: null,
    results: Array.from(rules.get(id)?.entries ?? [], resultOf),
  }));
}

function resultOf([key, state]: readonly [string, string]): ReportedResult {
  const { rules, rule } = placeOf(key);
  return { rules, rule, title: rule, state, sinceMs: null, evidence: null };
}

/** `linux.passwd rights` is the rule `rights` of the file `linux.passwd`. */
function placeOf(key: string): { readonly rules: string; readonly rule: string } {
  const end = key.indexOf(' ');
  return { rules: key.slice(0, end), rule: key.slice(end + 1) };
}
